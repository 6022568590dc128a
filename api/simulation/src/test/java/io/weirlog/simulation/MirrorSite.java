package io.weirlog.simulation;

import com.google.protobuf.*;
import io.grpc.*;
import io.grpc.stub.ClientCalls;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.InternalTopics;
import io.weirlog.simulation.runtime.SimProcess;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.MirrorMark;
import io.weirlog.wire.Problems;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One of the two clusters of a [MirrorSim], with a model of all that its metadata and logs have shown.
final class MirrorSite {
    private static final long CALL_MILLIS = 1_000;

    final VirtualCluster cluster;
    final SimWorld world;
    final Listener listener;
    /// Includes the deleted topics, but no internal one.
    final Map<TopicId, WatchedTopic> topics = new LinkedHashMap<>();

    // The entries of `weirlog-mirror`.
    MirrorRole role = MirrorRole.getDefaultInstance();
    Optional<MirrorCheckpoint> checkpoint = Optional.empty();
    /// Stays when a change of the role discards the checkpoint.
    MirrorCheckpoint lastCheckpoint = MirrorCheckpoint.getDefaultInstance();

    MirrorSchemas registry = MirrorSchemas.getDefaultInstance();
    final Map<String, MirroredTopic> mirrored = new TreeMap<>();
    final Map<String, CheckpointReader> queues = new TreeMap<>();

    final MirrorRehearsalOracle rehearsals = new MirrorRehearsalOracle(this);
    private final String name;
    private final Map<TopicId, WatchedTopic> watched = new LinkedHashMap<>();
    private long metadataIndex;

    /// Gets each change in the event that makes it.
    interface Listener {
        void metadataChanged(MirrorSite site);

        void deleted(WatchedTopic topic);

        /// Also gets the records of `__offsets` and `__schemas`.
        void committed(WatchedLog log, WatchedLog.Entry entry);

        /// A promotion has aborted these committed records.
        void aborted(WatchedLog log, List<WatchedLog.Entry> entries);

        void startMoved(WatchedLog log, long former);

        void stored(MirrorSite site, String name, MirrorEntry entry);
    }

    MirrorSite(String name, VirtualCluster cluster, Listener listener) {
        this.name = name;
        this.cluster = cluster;
        this.world = cluster.sim.world;
        this.listener = listener;
        cluster.sim.watcher = this::look;
    }

    long nowMillis() {
        return SimNode.FIRST_WALL_MILLIS + world.nowMillis();
    }

    List<SimNode> nodes() {
        return cluster.sim.nodes();
    }

    String[] addresses() {
        return nodes().stream().map(node -> node.clientEndpoint().toString()).toArray(String[]::new);
    }

    Stream<WatchedTopic> living() {
        return topics.values().stream().filter(topic -> !topic.isDeleted);
    }

    Optional<WatchedTopic> topic(String named) {
        return living().filter(topic -> topic.name.equals(named)).findFirst();
    }

    boolean isStandby() {
        return role.getPhase() == MirrorPhase.MIRROR_PHASE_STANDBY;
    }

    /// Whether the last checkpoint names the topic as left out.
    boolean leavesOut(String topic) {
        return checkpoint.isPresent() && checkpoint.get().getStoppedTopicsList().contains(topic);
    }

    Channel channel() {
        return SimChannel.toClientPort(
                cluster.sim, cluster.sim.anyNode(SimProcess.current().random()));
    }

    /// Calls any node once. Returns nothing if the call fails, although it may still take effect.
    <Q, R> Optional<R> call(MethodDescriptor<Q, R> method, Q request) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS);
        try {
            return Optional.of(ClientCalls.blockingUnaryCall(channel(), method, options, request));
        } catch (StatusRuntimeException e) {
            ClusterOracle.check(
                    Problems.fromThrowable(e).getReason() != ErrorReason.ERROR_REASON_INTERNAL,
                    "%s fails with %s",
                    method.getFullMethodName(),
                    e);
            return Optional.empty();
        }
    }

    List<WatchedLog> watchedLogs(TopicId id) {
        return Optional.ofNullable(watched.get(id)).map(topic -> topic.logs).orElse(List.of());
    }

    private void look(SimLife life) {
        if (rehearsals.hides(life)) {
            return;
        }
        if (cluster.sim.metadata.latest().index() != metadataIndex) {
            follow(MetadataImage.of(cluster.sim.metadata.latest()));
        }
        for (var topic : watched.values()) {
            for (var log : topic.logs) {
                log.look(life);
            }
        }
    }

    /// A deleted topic stays watched, because its leaders serve until they learn of the deletion.
    private void follow(MetadataImage image) {
        metadataIndex = image.index();
        for (var topic : living().toList()) {
            if (image.topic(topic.id).isEmpty()) {
                topic.isDeleted = true;
                listener.deleted(topic);
            }
        }
        var internal = List.of(MirrorMark.STATE_TOPIC, InternalTopics.OFFSETS, InternalTopics.SCHEMAS);
        for (var topic : image.topics()) {
            var isOfUsers = TopicView.isMirrorable(topic.name());
            if (isOfUsers || internal.contains(topic.name())) {
                var model = watched.computeIfAbsent(topic.id(), _ -> new WatchedTopic(this, topic));
                model.update(topic);
                if (isOfUsers) {
                    topics.put(topic.id(), model);
                }
            }
        }
        listener.metadataChanged(this);
    }

    void committed(WatchedLog log, WatchedLog.Entry entry) {
        rehearsals.committed(log, entry);
        world.note(log.topic.name, log.partition, entry.offset(), entry.record().timestampMillis());
        if (!log.topic.name.equals(MirrorMark.STATE_TOPIC)) {
            listener.committed(log, entry);
            return;
        }
        var key = entry.key().split("/", 2);
        var stored = parse(entry.record().value());
        world.say(() -> this + " stores " + entry.key() + ": "
                + stored.map(TextFormat.printer().emittingSingleLine(true)::printToString));
        switch (key[0]) {
            case "role" -> role = stored.orElseThrow().getRole();
            case "checkpoint" -> checkpoint = stored.map(MirrorEntry::getCheckpoint);
            case "schemas" ->
                registry = stored.orElse(MirrorEntry.getDefaultInstance()).getSchemas();
            case "topic" ->
                mirrored.compute(
                        key[1], (_, _) -> stored.map(MirrorEntry::getTopic).orElse(null));
            case "queue" ->
                queues.compute(
                        key[1], (_, _) -> stored.map(MirrorEntry::getQueue).orElse(null));
            default -> {}
        }
        lastCheckpoint = checkpoint.orElse(lastCheckpoint);
        stored.ifPresent(present -> listener.stored(this, key[1], present));
    }

    private static Optional<MirrorEntry> parse(byte @Nullable [] value) {
        try {
            return value == null ? Optional.empty() : Optional.of(MirrorEntry.parseFrom(value));
        } catch (InvalidProtocolBufferException e) {
            throw new ClusterOracle.Violation("the mirror's state cannot be read: " + e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
