package io.weirlog.mirror;

import com.google.common.collect.Lists;
import io.weirlog.mirror.core.Checkpoint;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.schemas.SchemaMirror;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Stores a checkpoint in the target. It blocks.
///
/// A promotion may follow any step. So the ends come before the positions that rest on them, and the recovery point
/// after those. The starts move last, when the results of all work before them are stored.
///
/// @param delayScan stores the source's new delayed jobs
record CheckpointWriter(Site target, StateLog log, SchemaMirror schemas, Runnable delayScan) {
    private static final int DELETIONS_PER_REQUEST = 1_000;

    /// @param decided the target's state when the copy had reached the checkpoint
    void store(Checkpoint checkpoint, MirrorState decided) {
        var changes = new Changes();
        var registry = schemas.checkpoint(checkpoint.sourceState());
        if (!log.state().get(Kind.SCHEMAS).equals(Optional.of(registry))) {
            changes.put(Kind.SCHEMAS, registry);
        }
        for (var topic : checkpoint.topics()) {
            var ends = MirrorEnds.newBuilder()
                    .setTopicId(topic.copy().id())
                    .setSourceTopicId(topic.sourceId())
                    .setSourceGeneration(topic.sourceGeneration())
                    .addAllOffsets(topic.extent().ends());
            var former = log.state().get(Kind.ENDS, topic.copy().name());
            if (!former.map(one -> one.toBuilder().clearMillis().build()).equals(Optional.of(ends.build()))) {
                changes.put(
                        Kind.ENDS,
                        topic.copy().name(),
                        ends.setMillis(checkpoint.summary().getRecoveryMillis()).build());
            }
        }
        // Even without a change, this write ends a process that another one has replaced, before it commits.
        log.state().get(Kind.ROLE).filter(_ -> changes.isEmpty()).ifPresent(role -> changes.put(Kind.ROLE, role));
        log.write(changes);
        var refused = Readers.store(
                target, log, checkpoint.positions(), checkpoint.summary().getRecoveryMillis(), checkpoint.topics());
        checkpoint
                .positions()
                .commits()
                .ifPresent(commits -> Settlement.announce(target, commits, checkpoint.topics()));
        DelayedJobs.settle(log, checkpoint.positions().delays());
        var stored = log.update(state -> new Changes()
                .put(
                        Kind.CHECKPOINT,
                        checkpoint.summary().toBuilder()
                                .addAllStoppedTopics(checkpoint.stoppedBetween(decided, state))
                                .addAllRefusedGroups(refused)
                                .build()));
        var stopped = checkpoint.stoppedBetween(decided, stored);
        var deletions = checkpoint.deletions().stream()
                .filter(one -> !stopped.contains(one.getTopic()))
                .toList();
        if (!deletions.isEmpty()) {
            // The starts were read after the checkpoint's scan, so work before them may have delayed more jobs (Y3).
            delayScan.run();
            moveStarts(deletions);
        }
    }

    /// A partition that refuses, as under a hold, fails alone. The next checkpoint asks it again.
    private void moveStarts(List<DeleteRecordsPartition> deletions) {
        var refusals = new ArrayList<Problem>();
        for (var some : Lists.partition(deletions, DELETIONS_PER_REQUEST)) {
            var request = DeleteRecordsRequest.newBuilder().addAllPartitions(some);
            target.call(AdminServiceGrpc.getDeleteRecordsMethod(), request.build()).getResultsList().stream()
                    .filter(DeletedRecords::hasProblem)
                    .forEach(result -> refusals.add(result.getProblem()));
        }
        ProblemException.throwIfPresent(refusals.stream().findFirst());
    }
}
