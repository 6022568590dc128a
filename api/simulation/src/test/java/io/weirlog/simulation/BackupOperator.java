package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.CheckpointPort;
import io.weirlog.v1.AdoptBackupRequest;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeArchiveRequest;
import io.weirlog.v1.DescribeArchiveResponse;
import io.weirlog.v1.FlushArchiveRequest;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoredTopic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Uses the `BackupService` of a cluster, and checks its answers against the store.
record BackupOperator(SimSite site) {
    private static final long PATIENCE_MICROS = 20_000_000;

    /// Restores under faults, and returns the records that the chosen checkpoint promises for the main topic.
    OwedTopic restore(RestoreRequest.Builder request) {
        var name = request.getNewName().isEmpty() ? ClusterSim.TOPIC_NAME : request.getNewName();
        var backup = request.getBackup().isEmpty() ? site.folder() : request.getBackup();
        var newest = new CheckpointPort(site.store.sound, backup).newestTime().orElseThrow();
        // A garbled read would make a restore to a time fall back on a much older checkpoint.
        if (!request.hasAt()) {
            site.disturb();
        }
        if (site.caller.random().nextBoolean()) {
            attempt(request, site.caller.random().nextInt(400_000));
        }
        var result = finish(request, name);
        check(lost(result).isEmpty(), "lost: a restore gives up records unasked: %s", result);
        var chosen = source(name);
        check(
                request.hasAt()
                        || site.cluster.plan.has(Fault.STORE_GARBLED)
                        || chosen.index()
                                >= new CheckpointPort(site.store.ever, backup)
                                        .at(newest)
                                        .index(),
                "lost: the restore passes over the checkpoint of %s",
                newest);
        return promised(result);
    }

    /// Repeats a restore until no topic fails, and returns the result of one.
    RestoredTopic finish(RestoreRequest.Builder request, String name) {
        var results = new ArrayList<RestoredTopic>();
        site.await("restore " + name, () -> {
            var topics = attempt(request, PATIENCE_MICROS);
            topics.ifPresent(all -> results.add(named(name, all)));
            return topics.filter(all ->
                            all.stream().allMatch(topic -> topic.getFailure().isEmpty()))
                    .isPresent();
        });
        return outcome(results);
    }

    /// Only the attempt that restores a topic names its losses. Later ones report that it was restored before.
    static RestoredTopic outcome(List<RestoredTopic> attempts) {
        return attempts.stream()
                .filter(result -> result.getState() == RestoreState.RESTORE_STATE_RESTORED)
                .findFirst()
                .orElse(attempts.getLast());
    }

    /// Returns the result of the main topic, which may have failed.
    RestoredTopic once(RestoreRequest.Builder request) {
        return named(ClusterSim.TOPIC_NAME, site.repeat("answer Restore", () -> attempt(request, PATIENCE_MICROS)));
    }

    private static RestoredTopic named(String name, List<RestoredTopic> topics) {
        return topics.stream()
                .filter(topic -> topic.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private Optional<List<RestoredTopic>> attempt(RestoreRequest.Builder request, long micros) {
        var topics = new ArrayList<RestoredTopic>();
        var call = new SimStream<>(
                site.caller.channel(), BackupServiceGrpc.getRestoreMethod(), request.build(), response -> {
                    if (response.hasTopic()) {
                        topics.add(response.getTopic());
                    }
                });
        site.cluster.world.await(() -> !call.isOpen(), micros);
        call.cancel();
        site.note(
                call.outcome().isOk()
                        ? topics.stream().map(RestoredTopic::getFailure).toList()
                        : call.outcome());
        return call.outcome().isOk() ? Optional.of(topics) : Optional.empty();
    }

    private MetadataImage source(String name) {
        var origin = site.topic(name).archive().origin().orElseThrow();
        return new CheckpointPort(site.store.ever, origin.backup()).of(origin.checkpoint());
    }

    /// Returns the records of the checkpoint's heads, whose ranges the result must state.
    OwedTopic promised(RestoredTopic result) {
        var origin = site.topic(result.getName()).archive().origin().orElseThrow();
        var source = source(result.getName()).topic(origin.source()).orElseThrow();
        for (var partition : result.getPartitionsList()) {
            source.archiveHead(partition.getPartition())
                    .ifPresent(head -> check(
                            partition.getStartOffset() == head.start().value()
                                    && partition.getEndOffset() == head.end().value(),
                            "lost: %s is restored as %s",
                            head,
                            partition));
        }
        return OwedTopic.archivedBy(source, site.store.ever).copyAs(result.getName());
    }

    static List<MissingRange> lost(RestoredTopic result) {
        return result.getPartitionsList().stream()
                .flatMap(partition -> partition.getMissingList().stream())
                .filter(range -> range.getCause() == MissingCause.MISSING_CAUSE_LOST)
                .toList();
    }

    /// Returns the time of the checkpoint.
    Instant flush(String topic) {
        var flushed = site.repeat(
                "flush",
                () -> site.call(
                                BackupServiceGrpc.getFlushArchiveMethod(),
                                FlushArchiveRequest.newBuilder().setTopic(topic).build())
                        .filter(response -> {
                            site.note(response);
                            return response.getUnflushedCount() == 0;
                        }));
        return ProtoTimes.instant(flushed.getCheckpointTime());
    }

    /// Flushes a topic, and checks that the checkpoint has all its acknowledged records.
    void flush(OwedTopic topic) {
        var time = flush(topic.name);
        var saved = new CheckpointPort(site.store.ever, site.folder())
                .at(time)
                .topic(topic.name)
                .orElseThrow();
        var missing = topic.beyond(OwedTopic.archivedBy(saved, site.store.ever));
        check(missing.isEmpty(), "lost: a flush leaves out the offsets %s", missing);
    }

    /// Gives up a history. Only `force` helps if its cluster still runs, or if its clock was ahead.
    void adopt(SimSite.Copy former) {
        site.store.living.remove(former.history());
        site.insist(
                BackupServiceGrpc.getAdoptBackupMethod(),
                AdoptBackupRequest.newBuilder()
                        .setBackup(former.backup())
                        .setForce(true)
                        .build());
    }

    DescribeArchiveResponse status(String topic) {
        return site.insist(
                ClusterServiceGrpc.getDescribeArchiveMethod(),
                DescribeArchiveRequest.newBuilder().setTopic(topic).build());
    }

    /// Returns whether the store has all objects that the heads of a topic name.
    boolean isWhole(String topic) {
        return site.topic(topic).archive().heads().values().stream()
                .allMatch(head -> site.store
                        .sound
                        .objects()
                        .keySet()
                        .containsAll(StoredHead.read(site.store.ever, head).keys()));
    }
}
