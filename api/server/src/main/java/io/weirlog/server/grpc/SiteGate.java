package io.weirlog.server.grpc;

import static io.weirlog.server.SiteCheck.Use.NEW_WORK;
import static io.weirlog.server.SiteCheck.Use.PROGRESS;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.SiteCheck;
import io.weirlog.server.SiteStates;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Asks [SiteCheck] before each call of a client, and then [RehearsalGate]. It runs after the login.
public record SiteGate(Supplier<MetadataImage> metadata) implements ServerInterceptor {
    private static final Map<String, SiteCheck.Use> USES = Map.ofEntries(
            row(QueueServiceGrpc.getTakeMethod(), NEW_WORK),
            row(QueueServiceGrpc.getWorkMethod(), NEW_WORK),
            row(QueueServiceGrpc.getCreateQueueMethod(), NEW_WORK),
            row(QueueServiceGrpc.getAlterQueueMethod(), NEW_WORK),
            row(QueueServiceGrpc.getSeekQueueMethod(), NEW_WORK),
            row(QueueServiceGrpc.getKickQueueMethod(), NEW_WORK),
            row(QueueServiceGrpc.getControlQueueMethod(), NEW_WORK),
            row(TransactionServiceGrpc.getInitTransactionsMethod(), NEW_WORK),
            row(GroupsServiceGrpc.getHeartbeatMethod(), PROGRESS),
            row(GroupsServiceGrpc.getCommitOffsetsMethod(), PROGRESS),
            row(GroupsServiceGrpc.getSetOffsetsMethod(), PROGRESS),
            row(SchemaServiceGrpc.getRegisterSchemaMethod(), PROGRESS));

    private static Map.Entry<String, SiteCheck.Use> row(MethodDescriptor<?, ?> method, SiteCheck.Use use) {
        return Map.entry(method.getFullMethodName(), use);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var refusal = Optional.ofNullable(USES.get(call.getMethodDescriptor().getFullMethodName()))
                .flatMap(use -> SiteCheck.refusal(metadata.get(), use))
                .filter(_ -> !isMirror(headers));
        return refusal.isPresent()
                ? ServiceBuilder.refuse(call, refusal.get())
                : new RehearsalGate(metadata).interceptCall(call, headers, next);
    }

    private static boolean isMirror(Metadata headers) {
        return headers.containsKey(SiteStates.MIRROR_HEADER)
                && CallRights.current().may(Operation.WRITE, MirrorMark.STATE_TOPIC);
    }
}
