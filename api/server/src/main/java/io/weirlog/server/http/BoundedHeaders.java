package io.weirlog.server.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/// Limits the number of a request's headers. Their size alone is no useful bound: a header of four bytes takes thirty
/// times as much on the heap.
final class BoundedHeaders implements HttpHeadersFactory {
    static final int HEADERS_MAX = 256;

    @Override
    public HttpHeaders newHeaders() {
        return new DefaultHttpHeaders() {
            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                if (size() >= HEADERS_MAX) {
                    throw new TooLongHttpHeaderException("more than " + HEADERS_MAX + " headers");
                }
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
