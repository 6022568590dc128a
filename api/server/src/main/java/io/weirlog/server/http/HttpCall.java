package io.weirlog.server.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.weirlog.server.request.ClientIdentity;
import java.util.Optional;

/// A request over HTTP.
///
/// @param path the raw path, not decoded
/// @param query the text after the `?`, not decoded
/// @param body empty if it has not arrived yet, or was larger than [RequestBody#BYTES_MAX]
record HttpCall(
        String method,
        String path,
        Optional<String> query,
        HttpHeaders headers,
        Optional<ByteString> body,
        HttpPeer peer) {
    /// Returns the client's identity as far as the connection establishes it.
    ClientIdentity client() {
        return peer.client();
    }

    Optional<String> authorization() {
        return Optional.ofNullable(headers.get(HttpHeaderNames.AUTHORIZATION));
    }

    HttpCall withBody(Optional<ByteString> arrived) {
        return new HttpCall(method, path, query, headers, arrived, peer);
    }
}
