package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ProducerServiceGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Writes a topic while two histories may exist, and judges its reader from outside (M7). The reader may repeat
/// records, but it must handle each record of the log that the recovery keeps. It must also handle each acknowledged
/// one, unless a disk that went back or an operator's decision has taken that record.
///
/// A fork is known only from the lost history's log. So the reader is not judged if no complete replica remembers
/// that history.
abstract class SimForkedTopic implements Activity {
    final ClusterSim cluster;
    final SimCaller caller;
    final SimQueueCalls calls;
    final SimInternalTopic topic;
    /// The topics of the reader's coordinator, and its own.
    final List<SimInternalTopic> topics = new ArrayList<>();

    private final Workload workload;
    private final Set<ByteString> handled = new HashSet<>();
    private final Set<ByteString> acknowledgedSinceRollback = new LinkedHashSet<>();
    private final Set<ByteString> owed = new LinkedHashSet<>();
    private Optional<String> unfinished = Optional.of("the writer has not ended");
    private boolean stopped;
    private int written;

    SimForkedTopic(ClusterSim cluster, Workload workload, String name) {
        this.cluster = cluster;
        this.workload = workload;
        this.caller = new SimCaller(cluster, cluster.world.random(name));
        this.calls = new SimQueueCalls(cluster, caller.random());
        this.topic = new SimInternalTopic(cluster, name, new TopicId(new UUID(23, name.hashCode())));
    }

    /// Reads for a short time, and passes each record to [#handle].
    abstract void read();

    @Override
    public int levelNeeded() {
        return Feature.UNIQUE_EPOCHS.since();
    }

    void create(Map<String, String> more) {
        var configs = new HashMap<>(more);
        configs.put(TopicConfigs.CLEANUP_POLICY, "delete");
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        configs.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(cluster.plan.inSyncMin()));
        topic.create(1, cluster.plan.replicas(), configs);
        topics.add(topic);
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return topics.stream().flatMap(SimInternalTopic::partitions);
    }

    @Override
    public void start() {
        cluster.clients.spawn(() -> {
            while (unfinished.isPresent()) {
                read();
            }
        });
        cluster.clients.spawn(() -> {
            for (; !stopped; caller.pause(300_000)) {
                write();
            }
            for (; unfinished.isPresent(); caller.pause(500_000)) {
                unfinished = audit();
            }
        });
    }

    private void write() {
        var value = ByteString.copyFromUtf8("record " + written++);
        var request = AppendRequest.newBuilder().setTopic(topic.name());
        request.getRecordsBuilder().addRecordsBuilder().setValue(value);
        var isAfterRollback = cluster.metadata.lost().isPresent();
        var isAfterRecovery = cluster.rollback.isOver();
        caller.call(ProducerServiceGrpc.getAppendMethod(), request.build())
                .filter(answer -> isAfterRollback && answer.getResults(0).hasAppended())
                .ifPresent(_ -> (isAfterRecovery ? owed : acknowledgedSinceRollback).add(value));
    }

    void handle(ConsumedRecord record) {
        cluster.world.say(() -> topic.name() + ": " + record.getValue().toStringUtf8() + " at " + record.getOffset());
        handled.add(record.getValue());
        cluster.world.tookEffect(workload);
    }

    /// Names a record that the reader has not handled yet.
    private Optional<String> audit() {
        var id = new TopicPartition(topic.id(), 0);
        if (!cluster.rollback.isWitnessed(id)) {
            cluster.world.count("fork: no replica remembers the lost history");
            return Optional.empty();
        }
        var log = calls.read(topic.name());
        if (log.isEmpty()) {
            return Optional.of(topic.name() + " cannot be read to its end");
        }
        log.get().values().forEach(record -> owed.add(record.getValue()));
        var forks = MetadataImage.of(cluster.metadata.latest())
                .partition(id)
                .orElseThrow()
                .lineage()
                .forks();
        if (!forks.isEmpty()) {
            cluster.world.count("fork: a reader is judged after one");
        } else if (!cluster.oracle.recovery.hasExcused()) {
            owed.addAll(acknowledgedSinceRollback);
        }
        return owed.stream()
                .filter(value -> !handled.contains(value))
                .map(value -> "M7: the reader of " + topic.name() + " has skipped " + value.toStringUtf8())
                .findFirst();
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public Optional<String> unrest() {
        return topics.stream()
                .flatMap(each -> each.unrest().stream())
                .findFirst()
                .or(() -> unfinished);
    }
}
