package io.weirlog.server.http;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.weirlog.v1.ConsumerServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Takes memory for a service's response before it is parsed, and keeps it until the request's next call. Without
/// memory the call fails with [HttpMemory.Exhausted] as its cause, so this suits only calls that change nothing.
final class ChargedResponses implements ClientInterceptor {
    /// The heap that one byte of the smallest records takes as objects.
    static final int RECORDS_FACTOR = 8;
    /// Other responses also become a tree of JSON.
    private static final int TREE_FACTOR = 24;

    private final HttpMemory.Account memory;
    /// Blocking calls parse on the request's own thread.
    private long lastBytes;

    private ChargedResponses(HttpMemory.Account memory) {
        this.memory = memory;
    }

    static Channel of(Channel services, HttpMemory.Account memory) {
        return ClientInterceptors.intercept(services, new ChargedResponses(memory));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        memory.giveBack(lastBytes);
        lastBytes = 0;
        var responses = method.getResponseMarshaller();
        long factor = method.equals(ConsumerServiceGrpc.getFetchMethod()) ? RECORDS_FACTOR : TREE_FACTOR;
        var charged = new MethodDescriptor.Marshaller<R>() {
            @Override
            public InputStream stream(R response) {
                return responses.stream(response);
            }

            @Override
            public R parse(InputStream stream) {
                try {
                    int sizeBytes = stream.available();
                    memory.take(factor * sizeBytes, sizeBytes);
                    lastBytes += factor * sizeBytes;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return responses.parse(stream);
            }
        };
        return next.newCall(method.toBuilder().setResponseMarshaller(charged).build(), options);
    }
}
