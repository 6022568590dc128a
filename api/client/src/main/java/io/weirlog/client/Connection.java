package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.v1.ClusterServiceGrpc;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// A channel that knows its open calls and the brokers that answer them, so that a [BrokerVerdict] can end the right
/// ones.
/// Behind a proxy of HTTP/2, each call may lead to another broker. Thread-safe.
final class Connection extends ManagedChannel {
    private static final CallOptions.Key<Boolean> MOVABLE = CallOptions.Key.createWithDefault("movable", false);
    /// The options of a call that any broker can serve, and that its caller repeats safely after a lost connection.
    static final CallOptions AT_ANY_BROKER = CallOptions.DEFAULT.withOption(MOVABLE, true);

    private static final Metadata.Key<String> BROKER_ID =
            Metadata.Key.of("weirlog-broker-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final int SEEN_MAX = 1_000;

    private final Address address;
    private final int site;
    private final ManagedChannel channel;
    private final Runnable onCall;
    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean spare;
    private volatile boolean answered;
    private volatile boolean replaced;
    private volatile long slowFrameNanos = System.nanoTime();

    /// @param site see [SiteFollower#site]
    /// @param channels makes the channel, which must report the bytes of [SlowFrames]
    /// @param isSpare whether only a watch needs the connection
    /// @param onCall runs when a call has begun
    Connection(
            Address address, int site, Function<Runnable, ManagedChannel> channels, boolean isSpare, Runnable onCall) {
        this.spare = new AtomicBoolean(isSpare);
        this.address = address;
        this.site = site;
        this.channel = channels.apply(() -> slowFrameNanos = System.nanoTime());
        this.onCall = onCall;
    }

    Address address() {
        return address;
    }

    int site() {
        return site;
    }

    /// Returns when bytes of a slow frame last arrived. The responses of all calls wait behind that frame.
    long slowFrameNanos() {
        return slowFrameNanos;
    }

    boolean isSpare() {
        return spare.get();
    }

    /// Takes a spare connection from its watch, to use or to close it. Only the first caller succeeds.
    boolean claim() {
        return spare.compareAndSet(true, false);
    }

    /// Returns the ids of the brokers that have answered here.
    Set<Integer> seen() {
        return Set.copyOf(seen);
    }

    boolean hasAnswered() {
        return answered;
    }

    /// Watches of brokers do not count as calls, here and below.
    boolean hasCalls() {
        return !calls.isEmpty();
    }

    boolean hasCallBefore(long nanos) {
        return calls.stream().anyMatch(call -> call.begunNanos - nanos <= 0);
    }

    /// Takes no more calls, and ends those that wait or may wait at this broker.
    void leaveFenced(int broker) {
        channel.shutdown();
        var othersRemain = false;
        for (var call : calls) {
            if (call.broker.orElse(broker) == broker) {
                call.end(BrokerVerdict.FENCED, broker);
            } else {
                othersRemain = true;
            }
        }
        if (!othersRemain) {
            // A graceful close would wait for a frozen broker to read what was sent.
            channel.shutdownNow();
        }
    }

    /// Ends the calls at this broker that were made with [#AT_ANY_BROKER].
    void leaveShunned(int broker) {
        var isOnlyOne = seen().equals(Set.of(broker));
        for (var call : calls) {
            if (call.isMovable && (isOnlyOne || call.broker.equals(OptionalInt.of(broker)))) {
                call.end(BrokerVerdict.SHUNNED, broker);
            }
        }
    }

    /// Takes no more calls, because another connection to the same address leads to a better broker.
    void replace() {
        replaced = true;
        channel.shutdown();
    }

    static boolean isReplaced(ManagedChannel channel) {
        return channel instanceof Connection connection && connection.replaced;
    }

    static boolean isWatch(MethodDescriptor<?, ?> method) {
        return method.equals(ClusterServiceGrpc.getWatchBrokersMethod());
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        var outer = Context.current();
        var own = outer.withCancellation();
        var before = own.attach();
        try {
            return new Call<>(
                    channel.newCall(method, options), outer, own, options.getOption(MOVABLE), !isWatch(method));
        } finally {
            own.detach(before);
        }
    }

    private OptionalInt answeredBy(Metadata headers) {
        answered = true;
        var named = headers.get(BROKER_ID);
        try {
            var broker = named == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(named));
            if (seen.size() < SEEN_MAX) {
                broker.ifPresent(seen::add);
            }
            return broker;
        } catch (NumberFormatException notFromABroker) {
            return OptionalInt.empty();
        }
    }

    /// Each call has a context of its own, because only that can end it while another thread sends. Its listener runs
    /// in the caller's context, or a retry from there would be cancelled too.
    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final Context outer;
        private final Context.CancellableContext own;
        private final boolean isMovable;
        private final boolean counts;
        private final long begunNanos = System.nanoTime();
        private volatile OptionalInt broker = OptionalInt.empty();

        Call(ClientCall<Q, R> call, Context outer, Context.CancellableContext own, boolean isMovable, boolean counts) {
            super(call);
            this.outer = outer;
            this.own = own;
            this.isMovable = isMovable;
            this.counts = counts;
        }

        void end(BrokerVerdict verdict, int about) {
            own.cancel(verdict.failure(about));
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            if (counts) {
                calls.add(this);
            }
            try {
                super.start(new Answers(listener), headers);
            } catch (RuntimeException e) {
                calls.remove(this);
                throw e;
            }
            onCall.run();
        }

        private final class Answers extends SimpleForwardingClientCallListener<R> {
            Answers(Listener<R> listener) {
                super(listener);
            }

            @Override
            public void onHeaders(Metadata headers) {
                broker = answeredBy(headers);
                outer.run(() -> super.onHeaders(headers));
            }

            @Override
            public void onMessage(R message) {
                outer.run(() -> super.onMessage(message));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                calls.remove(Call.this);
                outer.run(() -> super.onClose(status, trailers));
            }
        }
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public Connection shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public Connection shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
