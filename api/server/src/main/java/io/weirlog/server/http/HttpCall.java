package io.weirlog.server.http;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.weirlog.server.SiteStates;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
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
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// Returns the client's identity as far as the connection establishes it.
    ClientIdentity client() {
        return peer.client();
    }

    Optional<String> authorization() {
        return Optional.ofNullable(headers.get(HttpHeaderNames.AUTHORIZATION));
    }

    /// Returns a channel to the services that carries the client's identity and credentials, which they verify.
    Channel carriedBy(Channel services) {
        var metadata = new Metadata();
        authorization().ifPresent(shown -> metadata.put(AUTHORIZATION, shown));
        if ("true".equals(headers.get(SiteStates.REHEARSAL_HEADER.name()))) {
            metadata.put(SiteStates.REHEARSAL_HEADER, "true");
        }
        return ClientInterceptors.intercept(
                services, MetadataUtils.newAttachHeadersInterceptor(metadata), RequestOrigin.onBehalfOf(client()));
    }

    HttpCall withBody(Optional<ByteString> arrived) {
        return new HttpCall(method, path, query, headers, arrived, peer);
    }
}
