package io.weirlog.simulation;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.client.StandingsPort;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.WatchBrokersRequest;
import io.weirlog.v1.WatchBrokersResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Chooses the broker that relays for a [SteadyProgram], by the rules of the libraries. It watches the verdicts of two
/// brokers. Calls and streams leave a broker that is fenced, demoted or cut off.
final class SteadyRoute {
    /// The libraries' timeout for a call.
    private static final long CALL_NANOS = 10_000_000_000L;

    private static final long BACKOFF_MICROS = 100_000;

    private final ClusterSim cluster;
    /// The last message of each watch, by its broker.
    private final Map<Integer, WatchBrokersResponse> messages = new TreeMap<>();

    private final Set<Integer> watched = new TreeSet<>();
    private StandingsPort standings = StandingsPort.of(List.of());
    private int relay;

    SteadyRoute(ClusterSim cluster, SimNode first) {
        this.cluster = cluster;
        this.relay = first.number();
        cluster.clients.spawn(this::watch);
        cluster.clients.spawn(this::watch);
    }

    /// Returns the first broker from this one on that meets a condition.
    private Optional<Integer> next(int from, Predicate<Integer> condition) {
        var count = cluster.plan.nodes();
        return IntStream.range(0, count)
                .mapToObj(step -> (from - 1 + step) % count + 1)
                .filter(condition)
                .findFirst();
    }

    private void watch() {
        for (var from = relay; ; cluster.clients.sleep(BACKOFF_MICROS)) {
            var broker = next(from, each -> !isFenced(each) && !watched.contains(each));
            broker.ifPresent(this::watch);
            from = broker.orElse(from) + 1;
        }
    }

    private void watch(int broker) {
        watched.add(broker);
        var stream = new SimStream<>(
                SimChannel.toClientPort(cluster, cluster.node(broker)),
                ClusterServiceGrpc.getWatchBrokersMethod(),
                WatchBrokersRequest.getDefaultInstance(),
                message -> {
                    messages.put(broker, message);
                    judge();
                });
        cluster.clients.awaitNanos(() -> !stream.isOpen() || isFenced(broker), Long.MAX_VALUE);
        stream.cancel();
        watched.remove(broker);
        messages.remove(broker);
        judge();
    }

    private void judge() {
        standings = StandingsPort.of(List.copyOf(messages.values()));
        choose(relay);
    }

    private boolean isFenced(int broker) {
        return standings.fenced().contains(broker);
    }

    private void choose(int from) {
        relay = next(from, each -> !isFenced(each) && !standings.shunned().contains(each))
                .or(() -> next(from, each -> !isFenced(each)))
                .orElse(relay);
    }

    /// Repeats a call until its answer is a success.

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Predicate<R> succeeded) {
        while (true) {
            var answers = new ArrayList<R>();
            var broker = relay;
            var call = open(method, request, answers::add);
            var hasEnded =
                    cluster.clients.awaitNanos(() -> !call.isOpen() || isFenced(broker) || relay != broker, CALL_NANOS);
            if (!answers.isEmpty() && succeeded.test(answers.getFirst())) {
                return answers.getFirst();
            }
            giveUp(call, broker, !hasEnded);
        }
    }

    <Q, R> SimStream<Q, R> open(MethodDescriptor<Q, R> method, Q first, Consumer<R> responses) {
        return new SimStream<>(SimChannel.toClientPort(cluster, cluster.node(relay)), method, first, responses);
    }

    /// Waits until a stream that was just opened ends or must move, and closes it.
    void follow(SimStream<?, ?> stream) {
        var broker = relay;
        cluster.clients.awaitNanos(() -> !stream.isOpen() || relay != broker, Long.MAX_VALUE);
        giveUp(stream, broker, false);
    }

    /// A broken connection has no description, unlike a broker's refusal.
    private void giveUp(SimStream<?, ?> call, int broker, boolean hasTimedOut) {
        var isBroken = call.outcome().getCode() == Status.Code.UNAVAILABLE
                && call.outcome().getDescription() == null;
        call.cancel();
        if (relay == broker && (isBroken || hasTimedOut)) {
            choose(broker + 1);
        }
        cluster.clients.sleep(BACKOFF_MICROS);
    }
}
