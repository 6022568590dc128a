package io.weirlog.server.relay;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Forwards client requests that only another broker can answer.
///
/// Forwarded calls go to the internal port. Its services have no relay, so no request is forwarded twice. The relay has
/// its own connections, so that records cannot delay heartbeats. Calls to a broker end when it is fenced.
/// Thread-safe.
public final class Relay implements AutoCloseable {
    private final NodeIdentity identity;
    private final Function<BrokerId, Optional<Endpoint>> addresses;
    private final BooleanSupplier rehearses;
    private final NodeConnections connections;
    private final int messageBytesMax;
    private final InFlight inFlight;
    private final RelayMeters meters;
    private final ScheduledExecutorService timers = Timers.named("weirlog-relay-timer");

    /// @param connections are closed with the relay. They must run callbacks on the network threads
    /// @param addresses returns a broker's internal endpoint, if known
    /// @param rehearses whether this broker's metadata show a rehearsal
    /// @param messageBytesMax the largest message that another broker may answer with
    /// @param inFlightMax the maximum number of in-flight requests of each kind
    public Relay(
            NodeIdentity identity,
            NodeConnections connections,
            Function<BrokerId, Optional<Endpoint>> addresses,
            BooleanSupplier rehearses,
            int messageBytesMax,
            int inFlightMax,
            MeterRegistry registry) {
        this.identity = identity;
        this.connections = connections;
        this.addresses = addresses;
        this.rehearses = rehearses;
        this.messageBytesMax = messageBytesMax;
        this.inFlight = new InFlight(inFlightMax);
        this.meters = new RelayMeters(registry, inFlight);
    }

    /// Returns the relay's connections, so that they can be probed.
    public NodeConnections connections() {
        return connections;
    }

    /// See [NodeConnections#follow].
    public MetadataFeed.Subscription follow(MetadataFeed feed) {
        return connections.follow(feed);
    }

    /// Stops forwarding to these brokers until another set is given. They keep their partitions, so a retry at this
    /// broker would not help.
    public void giveUp(Set<BrokerId> unreachable) {
        connections.giveUp(unreachable);
    }

    /// Returns the error for a client, if forwarding to the broker has been given up.
    public Optional<Problem> unreachable(BrokerId broker) {
        return connections.hasGivenUp(broker)
                ? Optional.of(withContact(
                        broker, ServerProblems.isolated(identity.nodeId(), "cannot reach broker " + broker)))
                : Optional.empty();
    }

    /// Takes an in-flight slot for this kind of request; returns false if none is free. [#leave] releases the slot.
    public boolean tryEnter(RelayedRpc rpc, String user) {
        var entered = inFlight.tryEnter(rpc, user);
        if (entered) {
            meters.request(rpc);
        }
        return entered;
    }

    public void leave(RelayedRpc rpc, String user) {
        inFlight.leave(rpc, user);
    }

    public static Problem full() {
        return ServerProblems.overloaded("requests that wait for other brokers (relay.max.in.flight)");
    }

    /// Records the bytes of forwarded batches in the metrics.
    public void passedOn(RelayedRpc rpc, long bytes) {
        meters.bytes(rpc, bytes);
    }

    /// Returns the scheduler for short tasks that do not block.
    public ScheduledExecutorService timers() {
        return timers;
    }

    /// Runs a short task on the timer thread. The task is dropped if the node is stopping.
    public void execute(Runnable task) {
        Timers.tryExecute(timers, task);
    }

    /// Creates a call to the broker; empty if its address is unknown or this node is stopping. Responses arrive on
    /// network threads.
    ///
    /// @param context the call's context; cancelling it cancels the call
    public <Q, R> Optional<ClientCall<Q, R>> newCall(Context context, BrokerId broker, MethodDescriptor<Q, R> method) {
        var previous = context.attach();
        try {
            return newCall(broker, () -> true, method, CallOptions.DEFAULT);
        } finally {
            context.detach(previous);
        }
    }

    private <Q, R> Optional<ClientCall<Q, R>> newCall(
            BrokerId broker, BooleanSupplier leads, MethodDescriptor<Q, R> method, CallOptions with) {
        return channel(broker, leads)
                .map(channel -> channel.newCall(method, with.withMaxInboundMessageSize(messageBytesMax)));
    }

    private Optional<Channel> channel(BrokerId broker, BooleanSupplier leads) {
        try {
            return addresses
                    .apply(broker)
                    .map(address -> CallerHeader.attached(
                            connections.toLeader(broker, address, leads), identity, broker, rehearses.getAsBoolean()));
        } catch (IllegalStateException e) {
            // The node is stopping.
            return Optional.empty();
        }
    }

    /// Reports a failed call, so that the next call to that broker reconnects without a backoff.
    public void failed(BrokerId broker) {
        addresses.apply(broker).ifPresent(connections::retryNow);
    }

    /// Returns the error with the broker's address, and the last error of the calls to it, at the end of its message.
    public Problem withContact(BrokerId broker, Problem problem) {
        var contacts = addresses.apply(broker).stream()
                .map(address -> connections.contact(broker, address))
                .toList();
        return problem.toBuilder()
                .setMessage(problem.getMessage() + Contact.suffix(contacts))
                .build();
    }

    /// Translates a failed call to `broker` into an error for the client: either that broker's own error, or one saying
    /// that it did not respond.
    public static Problem problem(BrokerId broker, Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ProblemException relayed) {
            return relayed.problem();
        }
        var problem = Problems.fromThrowable(cause);
        return problem.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                ? ServerProblems.leaderSilent(broker, problem.getMessage())
                : problem;
    }

    /// Sends a unary request without retries. On an error the future fails with a [ProblemException]. Cancelling the
    /// future cancels the call.
    public <Q, R> CompletableFuture<R> ask(
            RelayedRpc rpc, BrokerId broker, MethodDescriptor<Q, R> method, Q request, long waitMillisMax) {
        return askLeader(rpc, broker, () -> true, method, request, waitMillisMax);
    }

    /// As [#ask], but the request also fails once the metadata name another leader, so that it can be repeated there.
    ///
    /// @param leads whether the broker still leads the partitions of the request; must not block
    public <Q, R> CompletableFuture<R> askLeader(
            RelayedRpc rpc,
            BrokerId broker,
            BooleanSupplier leads,
            MethodDescriptor<Q, R> method,
            Q request,
            long waitMillisMax) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(waitMillisMax, TimeUnit.MILLISECONDS);
        var call = newCall(broker, leads, method, options);
        if (call.isEmpty()) {
            return ProblemException.failed(ServerProblems.leaderSilent(broker, "its address is not known"));
        }
        var user = RequestOrigin.current().client().principalName();
        if (!tryEnter(rpc, user)) {
            return ProblemException.failed(full());
        }
        var answer = new CompletableFuture<R>();
        var _ = answer.whenComplete((_, _) -> {
            leave(rpc, user);
            if (answer.isCancelled()) {
                call.get().cancel("the caller no longer waits for it", null);
            }
        });
        ClientCalls.asyncUnaryCall(call.get(), request, new Answered<>(broker, answer));
        return answer;
    }

    private final class Answered<R> implements StreamObserver<R> {
        private final BrokerId broker;
        private final CompletableFuture<R> answer;

        Answered(BrokerId broker, CompletableFuture<R> answer) {
            this.broker = broker;
            this.answer = answer;
        }

        @Override
        public void onNext(R response) {
            if (!answer.complete(response) && response instanceof Framed<?> framed) {
                framed.close();
            }
        }

        @Override
        public void onError(Throwable failure) {
            failed(broker);
            var problem = problem(broker, failure);
            // The error of a failed connection names the address already, but that of a timeout does not.
            boolean timedOut = Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
                    && problem.getReason() == ErrorReason.ERROR_REASON_NO_LEADER;
            answer.completeExceptionally(new ProblemException(
                    unreachable(broker).orElseGet(() -> timedOut ? withContact(broker, problem) : problem)));
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(
                    new ProblemException(ServerProblems.leaderSilent(broker, "it ended without an answer")));
        }
    }

    @Override
    public void close() {
        timers.shutdownNow();
        connections.close();
        meters.close();
    }
}
