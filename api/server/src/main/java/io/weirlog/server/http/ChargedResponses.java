package io.weirlog.server.http;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/// Takes memory for a service's response before it is parsed, and keeps it until the request's next call. Without
/// memory the call fails with [HttpMemory.Exhausted] as its cause, so this suits only calls that change nothing.
final class ChargedResponses implements ClientInterceptor {
    /// The heap that one byte of the smallest records takes as objects.
    static final int RECORDS_FACTOR = 8;
    /// Other responses also become a tree of JSON.
    private static final int TREE_FACTOR = 24;

    /// The heap that the smallest record takes as objects.
    private static final long RECORD_BYTES = 128;
    private static final CallOptions.Key<Long> EXPECTED_BYTES = CallOptions.Key.createWithDefault("expected", 0L);

    private final HttpMemory.Account memory;
    /// Blocking calls parse on the request's own thread.
    private long lastBytes;

    private ChargedResponses(HttpMemory.Account memory) {
        this.memory = memory;
    }

    static Channel of(Channel services, HttpMemory.Account memory) {
        return ClientInterceptors.intercept(services, new ChargedResponses(memory));
    }

    /// Fetches with memory for the records that the service decodes. A fetch that waits takes none in advance, because
    /// idle readers would hold all of it.
    ///
    /// @param request must have `max_records` for each partition
    static FetchResponse fetch(ConsumerServiceGrpc.ConsumerServiceBlockingStub consumer, FetchRequest request) {
        long records = request.getPartitionsList().stream()
                .mapToLong(FetchPartition::getMaxRecords)
                .sum();
        long bytes = Math.min(RECORD_BYTES * records, (long) RECORDS_FACTOR * JsonCalls.FETCH_BYTES_MAX);
        var waited = request.getMinBytes() > 0
                ? HttpCaller.current().await(() -> consumer.fetch(request))
                : Optional.<FetchResponse>empty();
        return waited.orElseGet(() -> consumer.withOption(EXPECTED_BYTES, bytes)
                .fetch(request.toBuilder().clearMinBytes().build()));
    }

    private void resize(long bytes, long heldBytes) {
        if (bytes > lastBytes) {
            memory.take(bytes - lastBytes, heldBytes);
        } else {
            memory.giveBack(lastBytes - bytes);
        }
        lastBytes = bytes;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        resize(options.getOption(EXPECTED_BYTES), 0);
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
                    resize(factor * sizeBytes, sizeBytes);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return responses.parse(stream);
            }
        };
        return next.newCall(method.toBuilder().setResponseMarshaller(charged).build(), options);
    }
}
