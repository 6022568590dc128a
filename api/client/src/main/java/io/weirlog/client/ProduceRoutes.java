package io.weirlog.client;

import io.grpc.CallOptions;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.Routing;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps one produce stream for each broker, and routes batches to the leader. While the leader is unknown or
/// unreachable, batches go to any broker, which forwards them. Only the sender thread uses it.
final class ProduceRoutes {
    private static final long OPENING_NANOS_MAX = Duration.ofSeconds(10).toNanos();
    /// How much later than its timeout an answer may come before its stream counts as broken.
    private static final long ANSWER_SLACK_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int ADDRESSES_MAX = 1_000;

    private final ProducerOptions options;
    private final MetadataCache metadata;
    private final Connections connections;
    private final ProduceStream.Listener listener;
    private final Consumer<Runnable> mailbox;
    private final DataPlane dataPlane = new DataPlane(BufferSource.HEAP);
    /// Caches parsed addresses, because each batch looks up its leader's several times.
    private final Map<String, Optional<Address>> addresses = new HashMap<>();
    private final Map<Address, ProduceStream> streams = new HashMap<>();
    private final Set<ProduceStream> draining = new HashSet<>();
    private final Map<Address, Failures> failures = new HashMap<>();

    /// A stream that can accept another batch now.
    ///
    /// @param topic the metadata from which the route was chosen
    record Route(ProduceStream stream, Routing routing, TopicMetadata topic) {}

    private record Failures(int count, long notBeforeNanos) {}

    ProduceRoutes(
            ProducerOptions options,
            MetadataCache metadata,
            Connections connections,
            ProduceStream.Listener listener,
            Consumer<Runnable> mailbox) {
        this.options = options;
        this.metadata = metadata;
        this.connections = connections;
        this.listener = listener;
        this.mailbox = mailbox;
    }

    /// Returns the route for the lane's next batch, or empty if it must wait. Opens the stream if needed.
    Optional<Route> of(PartitionLane lane, TopicMetadata topic, long nowNanos) {
        var leaderAddress = address(topic.leader(lane.partition().partition()));
        var address = leaderAddress.isPresent() ? leaderAddress.get() : connections.any();
        var stream = streams.get(address);
        if (stream != null && stream.phase() == ProduceStream.Phase.OPEN && Connection.isReplaced(stream.channel())) {
            retire(stream);
            return Optional.empty();
        }
        // Streams are unordered, even to the same address, so finish the batches in flight before switching.
        if (lane.stream().isPresent()
                && !lane.stream().get().equals(stream)
                && lane.window().anyInFlight()) {
            return Optional.empty();
        }
        if (stream == null) {
            open(address, nowNanos);
            return Optional.empty();
        }
        var routing = leaderAddress.isPresent() ? Routing.ROUTING_LEADER_ONLY : Routing.ROUTING_ANY;
        return stream.takesMore() ? Optional.of(new Route(stream, routing, topic)) : Optional.empty();
    }

    /// Returns the leader's address, or empty if it is unknown or currently avoided.
    private Optional<Address> address(Optional<LeaderDescription> leader) {
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        if (addresses.size() >= ADDRESSES_MAX) {
            addresses.clear();
        }
        var address = addresses.computeIfAbsent(leader.get().address(), Address::tryParse);
        return address.isPresent() && connections.isWorthTrying(address.get()) ? address : Optional.empty();
    }

    /// Whether another leader was elected since the batch was sent last, or its topic was replaced.
    boolean isOvertaken(ProducerBatch batch) {
        return metadata.cached(batch.partition().topic())
                .filter(batch::isOvertakenBy)
                .isPresent();
    }

    /// Abandons and returns the late batches in flight to a silent former leader, which may never respond. A broker
    /// that still responds keeps its batches, because it will report their outcomes. Requests that any broker can
    /// serve also move away from a silent broker.
    List<ProducerBatch> takeOvertaken(PartitionLane lane, List<ProducerBatch> late, long silentSinceNanos) {
        var stream = lane.stream().filter(each -> each.heardNanos() - silentSinceNanos <= 0);
        if (stream.isEmpty()) {
            return List.of();
        }
        connections.silent(stream.get().address());
        var overtaken = metadata.cached(lane.partition().topic())
                .filter(topic -> isLedElsewhere(topic, lane.partition(), stream.get()))
                .map(topic -> late.stream()
                        .filter(batch -> batch.isOvertakenBy(topic))
                        .toList())
                .orElse(List.of());
        overtaken.forEach(stream.get()::giveUp);
        finishIfDrained(stream.get());
        return overtaken;
    }

    private static boolean isLedElsewhere(TopicMetadata topic, PartitionRef partition, ProduceStream stream) {
        return topic.leader(partition.partition())
                .filter(leader -> !leader.address().equals(stream.address().toString()))
                .isPresent();
    }

    /// Whether the lane's next batch would be routed to this stream's broker.
    boolean leadsTo(PartitionLane lane, ProduceStream stream) {
        return metadata.cached(lane.partition().topic())
                .map(topic ->
                        address(topic.leader(lane.partition().partition())).orElseGet(connections::any))
                .filter(stream.address()::equals)
                .isPresent();
    }

    private void open(Address address, long nowNanos) {
        var failed = failures.get(address);
        if (failed != null && nowNanos - failed.notBeforeNanos() < 0) {
            return;
        }
        if (failed != null) {
            connections.counters().retries.increment();
        }
        var stream = new ProduceStream(address, connections.channel(address), listener, mailbox);
        streams.put(address, stream);
        stream.open(
                dataPlane,
                ProduceInitial.newBuilder()
                        .setClientId(connections.config().clientId())
                        .setAcks(options.acks().toProto())
                        .setTimeout(ToProto.duration(options.requestTimeout()))
                        .build(),
                // Only an idempotent producer can repeat the appends that are in flight.
                options.isIdempotent() ? Connection.AT_ANY_BROKER : CallOptions.DEFAULT);
    }

    void send(PartitionLane lane, ProducerBatch batch, Route route, long nowNanos) {
        var remainingNanos = batch.createdNanos() + options.deliveryTimeout().toNanos() - nowNanos;
        var requestNanos = options.requestTimeout().toNanos();
        var timeoutNanos = Math.max(TimeUnit.MILLISECONDS.toNanos(1), Math.min(requestNanos, remainingNanos));
        if (batch.attempts() > 0) {
            connections.counters().retries.increment();
        }
        batch.follow(route.topic());
        batch.attempted(nowNanos, route.topic(), nowNanos + timeoutNanos + ANSWER_SLACK_NANOS);
        lane.stream(route.stream());
        var append = ProduceAppend.newBuilder()
                .setTopicId(batch.topicId())
                .setPartition(lane.partition().partition())
                .setTransactionalId(options.transactionalId())
                .setRouting(route.routing());
        if (timeoutNanos < requestNanos) {
            append.setTimeout(ToProto.nanos(timeoutNanos));
        }
        route.stream().send(batch, append);
    }

    void opened(ProduceStream stream, ProduceInitialized initialized) {
        stream.onOpened(initialized);
        failures.remove(stream.address());
        connections.reached(stream.address());
    }

    /// Stops routing to a stopping broker. Batches in flight still get their responses.
    void draining(ProduceStream stream) {
        // Drop the connection: a new one to the same address may reach another broker.
        connections.unreachable(stream.address(), stream.channel());
        delayNext(stream.address());
        retire(stream);
    }

    /// Stops routing to the streams of a former site. Batches in flight still get their responses.
    void retireAll() {
        List.copyOf(streams.values()).forEach(this::retire);
        failures.clear();
    }

    private void retire(ProduceStream stream) {
        stream.onDraining();
        streams.remove(stream.address(), stream);
        draining.add(stream);
        finishIfDrained(stream);
    }

    void finishIfDrained(ProduceStream stream) {
        if (!draining.isEmpty() && !stream.hasInFlight() && draining.remove(stream)) {
            stream.finish();
        }
    }

    /// Removes an ended stream, and increases the backoff before reconnecting to its broker.
    void ended(ProduceStream stream, Problem problem) {
        stream.onEnded();
        draining.remove(stream);
        if (!streams.remove(stream.address(), stream)) {
            return;
        }
        connections.failed(stream.address(), stream.channel(), problem);
        delayNext(stream.address());
    }

    private void delayNext(Address address) {
        var before = failures.get(address);
        var count = before == null ? 1 : before.count() + 1;
        var delayMillis = RetryPolicy.DEFAULT.delayMillis(
                count, ThreadLocalRandom.current().nextDouble());
        failures.put(address, new Failures(count, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis)));
    }

    /// Caches the leader hint in a batch's error.
    void leaderNamed(ProducerBatch batch, Problem problem) {
        var named = problem.getMetadataMap();
        try {
            if (named.containsKey("leader_address")) {
                metadata.leader(
                        batch.partition(),
                        batch.topicId(),
                        new LeaderDescription(
                                new BrokerId(Integer.parseInt(named.getOrDefault("leader_id", ""))),
                                new LeaderEpoch(Integer.parseInt(named.getOrDefault("leader_epoch", ""))),
                                named.getOrDefault("leader_address", "")));
            }
        } catch (NumberFormatException e) {
            // Ignore a malformed hint. The metadata refresh finds the leader.
            return;
        }
    }

    /// Streams whose broker did not answer in time: they count as broken.
    List<ProduceStream> overdue(long nowNanos) {
        var openingNanosMax =
                Math.min(OPENING_NANOS_MAX, options.requestTimeout().toNanos());
        return all().stream()
                .filter(stream -> stream.phase() == ProduceStream.Phase.OPENING
                        ? nowNanos - stream.openedAtNanos() > openingNanosMax
                        : stream.isOverdue(nowNanos))
                .toList();
    }

    List<ProduceStream> all() {
        var all = new ArrayList<>(streams.values());
        all.addAll(draining);
        return all;
    }

    /// Whether no stream is opening, draining or awaiting a response, so that no timeout needs checking.
    boolean isQuiet() {
        return draining.isEmpty()
                && streams.values().stream()
                        .allMatch(stream -> stream.phase() != ProduceStream.Phase.OPENING && !stream.hasInFlight());
    }
}
