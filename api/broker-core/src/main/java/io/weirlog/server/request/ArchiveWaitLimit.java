package io.weirlog.server.request;

import com.google.common.primitives.Longs;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Gives the calls of one Kafka request a common deadline for their waits for the archive, which would otherwise add
/// up.
public final class ArchiveWaitLimit implements ServerInterceptor {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("weirlog-archive-wait-ms", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Long> MILLIS = Context.keyWithDefault(HEADER.name(), Long.MAX_VALUE);

    /// Returns the interceptor for a call that begins now.
    public static ClientInterceptor until(Deadline deadline) {
        var headers = new Metadata();
        headers.put(HEADER, Long.toString(deadline.timeRemaining(TimeUnit.MILLISECONDS)));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /// Shortens a wait to the limit of its call.
    public static long cap(long millis, Context call) {
        return Math.clamp(MILLIS.get(call), 0, millis);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Optional.ofNullable(headers.get(HEADER))
                .map(Longs::tryParse)
                .map(millis -> Contexts.interceptCall(Context.current().withValue(MILLIS, millis), call, headers, next))
                .orElseGet(() -> next.startCall(call, headers));
    }
}
