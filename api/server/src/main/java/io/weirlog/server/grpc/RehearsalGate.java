package io.weirlog.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.SiteCheck;
import io.weirlog.server.SiteStates;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.MirrorMark;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lets a rehearsal serve only the clients that ask for it, and refuses those clients at any other time (Y13). Calls
/// that only monitor pass for all clients, and operators can still run the cluster.
public record RehearsalGate(Supplier<MetadataImage> metadata) implements ServerInterceptor {
    /// The methods that read or change what the end of a rehearsal discards.
    private static final Set<String> REHEARSED = Stream.concat(
                    Stream.of(DataRpcs.ROWS, QueueRights.ROWS, SchemaRights.ROWS)
                            .flatMap(rows -> rows.stream().map(Rpc::method)),
                    Stream.of(
                                    AdminServiceGrpc.getCreateTopicMethod(),
                                    AdminServiceGrpc.getAlterTopicMethod(),
                                    AdminServiceGrpc.getCreatePartitionsMethod(),
                                    AdminServiceGrpc.getDeleteTopicMethod())
                            .map(MethodDescriptor::getFullMethodName))
            .collect(Collectors.toUnmodifiableSet());

    private static final String FETCH = ConsumerServiceGrpc.getFetchMethod().getFullMethodName();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var method = call.getMethodDescriptor();
        boolean rehearses = "true".equals(headers.get(SiteStates.REHEARSAL_HEADER))
                || SiteCheck.rehearses(RequestOrigin.current().client().clientId());
        boolean isMirror = headers.containsKey(SiteStates.MIRROR_HEADER);
        if ((!rehearses && metadata.get().site().pair().isEmpty()) || passes(method, rehearses, isMirror)) {
            return next.startCall(call, headers);
        }
        Supplier<Optional<Problem>> check = () -> SiteCheck.ofRehearsal(metadata.get(), rehearses);
        var refusal = check.get();
        if (refusal.isPresent()) {
            // The command that begins a rehearsal may be ahead of this broker's metadata.
            return ServiceBuilder.refuse(
                    call,
                    rehearses && isMirror
                            ? ServerProblems.unavailable(
                                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "the broker knows of no rehearsal")
                            : refusal.get());
        }
        boolean readsRecords = ConsumerServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
        return readsRecords || !method.getType().clientSendsOneMessage()
                ? watched(call, headers, next, check, readsRecords)
                : Contexts.interceptCall(
                        Context.current().withValue(SiteStates.REHEARSES, rehearses), call, headers, next);
    }

    /// Refuses the calls of a broker that has missed the start or the end of a rehearsal, because it has admitted its
    /// clients by the wrong rule.
    public static ServerInterceptor ofRelayed(Supplier<MetadataImage> metadata) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                boolean rehearses = headers.containsKey(SiteStates.REHEARSAL_HEADER);
                if (!rehearses && metadata.get().site().pair().isEmpty()) {
                    return next.startCall(call, headers);
                }
                return watched(
                        call, headers, next, () -> MirrorProblems.rehearsalChanged(metadata.get(), rehearses), false);
            }
        };
    }

    /// The mirrors and the commands fetch their state in every role.
    private static boolean passes(MethodDescriptor<?, ?> method, boolean rehearses, boolean isMirror) {
        var name = method.getFullMethodName();
        return (!rehearses && !REHEARSED.contains(name))
                || RpcTable.row(method)
                        .filter(row -> row.kind() != Rpc.Kind.OPEN && row.kind() != Rpc.Kind.MONITORING)
                        .isEmpty()
                || (isMirror && name.equals(FETCH) && CallRights.current().may(Operation.READ, MirrorMark.STATE_TOPIC));
    }

    /// A stream or a waiting fetch may outlast the start or the end of a rehearsal.
    private static <Q, R> ServerCall.Listener<Q> watched(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            Supplier<Optional<Problem>> check,
            boolean checksResponses) {
        var ending = new AbortableCall<>(call);
        var sending = new SimpleForwardingServerCall<>(ending) {
            @Override
            public void sendMessage(R response) {
                check.get().ifPresent(ending::end);
                super.sendMessage(response);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(checksResponses ? sending : ending, headers)) {
            @Override
            public void onMessage(Q request) {
                check.get().ifPresent(ending::end);
                if (!ending.wasEndedFromOutside()) {
                    super.onMessage(request);
                } else if (request instanceof Framed<?> framed) {
                    framed.close();
                }
            }

            @Override
            public void onHalfClose() {
                if (!ending.wasEndedFromOutside()) {
                    super.onHalfClose();
                }
            }

            // Reports an ended call as cancelled, so that the service releases its stream.
            @Override
            public void onComplete() {
                if (ending.wasEndedFromOutside()) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }
}
