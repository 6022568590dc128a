package io.weirlog.replication;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.StoredLogs;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.trash.Copies;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Starts and stops hosting partitions as the metadata say. Changes come from one thread, in the order of the metadata.
public final class ReplicaAssignments {
    private final HostedPartitions hosted;
    private final DataDirectories directories;
    private final Copies copies;
    private final HostServices services;
    private final PartitionLogs logs;
    private final LogDisposal disposal;
    private final DirectoryMoves moves;
    private final Execution execution;
    private int replicasTaken;

    ReplicaAssignments(
            HostedPartitions hosted,
            ReplicaDisks disks,
            HostServices services,
            PartitionLogs logs,
            DirectoryMoves moves,
            Execution execution) {
        this.hosted = hosted;
        this.directories = disks.directories;
        this.copies = disks.trash().copies();
        this.services = services;
        this.logs = logs;
        this.moves = moves;
        this.disposal = logs.disposal();
        this.execution = execution;
    }

    /// Hosts a partition from now on, or gives one that is hosted its next role: opens or creates its log, then takes
    /// the role that the assignment gives. Returns at once; see [#awaitOpen].
    public void assign(PartitionAssignment assignment) {
        if (hosted.isClosing()) {
            return;
        }
        var known = hosted.find(assignment.id());
        if (known.isPresent()) {
            known.get().hand(assignment);
            return;
        }
        var wanted = moves.requested(assignment.id()).or(() -> copies.folderOfCopy(assignment.id()));
        var placement = directories.place(assignment.displayName(), assignment.isNew(), wanted);
        var host = new PartitionHost(
                assignment,
                hosted.place(assignment, placement),
                services,
                logs,
                StreamSession.afterReplicas(replicasTaken++));
        hosted.add(host);
        // Hand the assignment over first, so that `awaitOpen` also waits for the log to open.
        host.hand(assignment);
        logs.open(host, placement);
    }

    /// Deletes the logs of topics that were deleted while this broker was down. Call it before [#quarantineUnexpected].
    public void deleteLeftOver(Set<TopicId> deleted) {
        if (!deleted.isEmpty()) {
            disposal.leftovers().deleteLeftOver(deleted);
        }
    }

    /// Deletes the logs that are not in `expected` and whose removal the metadata record. Call it before
    /// [#quarantineUnexpected].
    public void deleteRemoved(Set<String> expected, Predicate<StoredLogs.Log> isRemoved) {
        disposal.leftovers().deleteRemoved(expected, isRemoved);
    }

    /// Deletes the stray directories of deleted topics and the copies of their truncated records, in the background.
    public void deleteStrays(Set<TopicId> deleted) {
        if (!deleted.isEmpty()) {
            disposal.leftovers().deleteStrays(deleted);
        }
    }

    /// Stops hosting a partition, and puts its log aside unless it is empty, as after an unclean election.
    public void keepAside(TopicPartition id) {
        delete(id, Optional.of(new LeaderEpoch(Integer.MAX_VALUE)));
    }

    /// Puts aside the directories of partitions that are not in `expected` (by display name), for an operator to look
    /// at. Missing expected ones count as lost (`ShortLog`). Call it before the first partition is assigned.
    public void quarantineUnexpected(Set<String> expected) {
        directories.expect(expected);
        hosted.expect(expected.size());
        disposal.leftovers().quarantineUnexpected(expected);
    }

    /// Waits until these partitions are open and have taken the roles of the assignments so far, or have failed to.
    ///
    /// @return false on timeout
    public boolean awaitOpen(Collection<TopicPartition> ids, long timeoutMillis) throws InterruptedException {
        try {
            return execution.await(hosted.settled(ids), timeoutMillis);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a partition always settles", e);
        }
    }

    /// Stops hosting a topic's partitions and puts their directories aside. This is for a topic that vanished from the
    /// metadata without a known deletion (M3).
    public void setAside(TopicId topicId) {
        releaseTopic(topicId, disposal::setAside);
    }

    /// Stops hosting a deleted topic's partitions and deletes their logs.
    public void deleteTopic(TopicId topicId) {
        releaseTopic(topicId, disposal::delete);
        disposal.leftovers().deleteTails(Set.of(topicId));
    }

    /// Stops hosting a partition that belongs to other brokers now, and deletes its log. The log is put aside instead
    /// if it may hold records that an unclean election gave up.
    ///
    /// @param cleanSince see [PartitionAssignment.Elections], as of the removal
    public void delete(TopicPartition id, Optional<LeaderEpoch> cleanSince) {
        release(id, host -> {
            host.shard().executeIfAlive(() -> host.keepLogIfOverruled(cleanSince));
            disposal.delete(host);
        });
    }

    private void releaseTopic(TopicId topicId, Consumer<PartitionHost> disposal) {
        hosted.of(topicId).forEach(id -> release(id, disposal));
    }

    private void release(TopicPartition id, Consumer<PartitionHost> disposal) {
        var host = hosted.remove(id);
        if (host.isPresent() && !hosted.isClosing()) {
            directories.uncertain().settle(host.get().name());
            disposal.accept(host.get());
        }
    }
}
