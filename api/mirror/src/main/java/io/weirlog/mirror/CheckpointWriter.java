package io.weirlog.mirror;

import io.weirlog.mirror.core.Checkpoint;
import io.weirlog.mirror.core.Removals;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.readers.ErasedParcels;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.schemas.SchemaMirror;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.storage.v1.MirrorEnds;
import java.util.Optional;

/// Stores a checkpoint in the target. It blocks.
///
/// A promotion may follow any step. So the ends come before the positions that rest on them, and the recovery point
/// after those. The starts move last, when the results of all work before them are stored. Only the deletions of topics
/// and the erasures precede the recovery point, which vouches for them (Y14).
///
/// @param delayScan stores the source's new delayed jobs
record CheckpointWriter(Site target, StateLog log, SchemaMirror schemas, Runnable delayScan) {

    /// @param decided the target's state when the copy had reached the checkpoint
    void store(Checkpoint checkpoint, MirrorState decided) {
        var changes =
                new Changes().replaceAll(Kind.TRASHED, checkpoint.removals().twins(), log.state());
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
            checkpoint
                    .sourceState()
                    .get(Kind.HANDOVER, topic.copy().name())
                    .ifPresent(handover -> ends.setNextGeneration(handover.getNextGeneration()));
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
        if (!checkpoint.isWhole()) {
            remove(checkpoint.removals());
            return;
        }
        var refused = Readers.store(
                target, log, checkpoint.positions(), checkpoint.summary().getRecoveryMillis(), checkpoint.topics());
        checkpoint
                .positions()
                .commits()
                .ifPresent(commits -> Settlement.announce(target, commits, checkpoint.topics()));
        DelayedJobs.settle(log, checkpoint.positions().delays());
        remove(checkpoint.removals());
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
            new Deletions(target).deleteRecords(deletions, false);
        }
    }

    private void remove(Removals removals) {
        if (!removals.topics().isEmpty() || !removals.records().isEmpty()) {
            delayScan.run();
        }
        new Deletions(target).apply(removals);
        ErasedParcels.remove(log, removals.erasedOriginals());
    }
}
