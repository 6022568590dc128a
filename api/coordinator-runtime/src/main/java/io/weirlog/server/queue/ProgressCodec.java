package io.weirlog.server.queue;

import io.weirlog.common.InvariantViolation;
import io.weirlog.coordinator.queue.OffsetSet;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.storage.v1.QueueProgressRecord;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalInt;

/// Encodes a queue's progress in one partition, for exports and imports.
public final class ProgressCodec {
    private ProgressCodec() {}

    public static QueueProgressRecord value(Progress progress) {
        var kick = progress.kick();
        var record = QueueProgressRecord.newBuilder()
                .setStartOffset(progress.start())
                .setNextOffset(progress.next())
                .setOrdered(progress.ordered())
                .setKickEndOffset(kick.end())
                .setKickedLetters(kick.letters())
                .setOwedLetters(kick.owed())
                .setRedrives(kick.redrives())
                .addAllDroppedOffsets(progress.dropped())
                .setPending(progress.isPending());
        progress.growth().ifPresent(record::setPartitionsBefore);
        for (var jobs : progress.open()) {
            var open = record.addOpenBuilder()
                    .setOffsets(jobs.offsets())
                    .setKeyHash(jobs.keyHash())
                    .setRecordBytes(jobs.bytesEach())
                    .setTimestampMillis(jobs.timestampMillis())
                    .setAttempts(jobs.attempts())
                    .setCrashes(jobs.crashes());
            jobs.place().ifPresent(open::setSequence);
            jobs.retry()
                    .ifPresent(wait -> open.getWaitingBuilder()
                            .setDueTimeMillis(wait.dueWallMillis())
                            .setDurationMillis(wait.millis()));
            jobs.death().ifPresent(death -> open.setDeath(SlotCodec.value(death)));
        }
        return record.build();
    }

    /// Checks only the encoding. `RequestChecks` validates the numbers.
    public static Progress progress(QueueProgressRecord record) throws MalformedRecordException {
        var open = new ArrayList<Progress.Jobs>();
        for (var jobs : record.getOpenList()) {
            try {
                var _ = OffsetSet.parse(jobs.getOffsets().toByteArray());
            } catch (InvariantViolation e) {
                throw new MalformedRecordException("the offsets of its jobs cannot be read", e);
            }
            var wait = jobs.getWaiting();
            open.add(new Progress.Jobs(
                    jobs.getOffsets(),
                    Optional.of(jobs.getSequence()).filter(_ -> jobs.hasSequence()),
                    jobs.getKeyHash(),
                    jobs.getRecordBytes(),
                    jobs.getTimestampMillis(),
                    jobs.getAttempts(),
                    jobs.getCrashes(),
                    Optional.of(new Progress.Wait(wait.getDueTimeMillis(), wait.getDurationMillis()))
                            .filter(_ -> jobs.hasWaiting()),
                    jobs.hasDeath() ? Optional.of(SlotCodec.death(jobs.getDeath())) : Optional.empty()));
        }
        return new Progress(
                record.getStartOffset(),
                record.getNextOffset(),
                record.getOrdered(),
                open,
                new Progress.Kick(
                        record.getKickEndOffset(),
                        record.getKickedLetters(),
                        record.getOwedLetters(),
                        record.getRedrives()),
                record.getDroppedOffsetsList(),
                record.hasPartitionsBefore() ? OptionalInt.of(record.getPartitionsBefore()) : OptionalInt.empty(),
                record.getPending());
    }
}
