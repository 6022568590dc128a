package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.LogTier;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides when and what a leader uploads of one partition, in one leader epoch. Pure; not thread-safe.
///
/// | State | Event | Next state |
/// |---|---|---|
/// | idle | [#started], after [#next] has returned work | busy |
/// | busy | [#answered] | idle, once the broker's metadata include the answer |
/// | busy | [#failed] | idle, after the delay |
///
/// It remembers nothing about the archive. Each decision begins with the committed head, so a new leader, a restart and
/// a lost answer need no recovery.
final class UploadMachine {
    sealed interface Work {}

    /// Commits an empty head at the log's start, which needs no store.
    record Begin(ArchiveHead head) implements Work {}

    /// Uploads the records after a head and applies retention.
    ///
    /// @param base the committed head, or an empty one of its version if a backup is uploaded anew
    record Round(ArchiveHead base) implements Work {}

    /// @param millis the time on a monotonic clock
    record Now(long millis, long wallMillis, long metadataIndex) {}

    /// The records from `offset` on were committed after `millis`.
    private record Mark(Offset offset, long millis) {}

    /// A flush does not wait for the whole delay after a failure, because the store may be back.
    private static final long FLUSH_RETRY_MILLIS = 500;

    private static final long YIELD_MILLIS_MAX = 30_000;

    private final UploadConfig config;
    private boolean busy;
    private long damagedVersion = ArchiveHead.NO_VERSION;
    private long metadataIndexMin;
    private long retryMillis = Long.MIN_VALUE;
    private long tidyMillis = Long.MIN_VALUE;
    private int failures;
    private Offset flushEnd = Offset.ZERO;
    private Optional<String> failure = Optional.empty();
    private OptionalLong waitingSinceMillis = OptionalLong.empty();
    private Optional<Mark> mark = Optional.empty();

    UploadMachine(UploadConfig config) {
        this.config = config;
    }

    /// Returns the work that is due.
    Optional<Work> next(Optional<ArchiveHead> committed, LogFacts log, Now now) {
        trackWaiting(committed, log, now);
        if (busy || now.metadataIndex() < metadataIndexMin || now.millis() < retryMillis) {
            return Optional.empty();
        }
        if (log.awaitsNewerHead()) {
            failure = Optional.of(LogTier.NEWER_HEAD_AWAITED);
            return Optional.empty();
        }
        var empty = ArchiveHead.emptyAt(
                log.start(),
                Optional.empty(),
                committed.map(ArchiveHead::version).orElse(ArchiveHead.NO_VERSION));
        if (committed.isEmpty()) {
            return Optional.of(new Begin(empty));
        }
        var head = committed.get();
        if (log.start().isAfter(head.end())) {
            return nextAfterGap(head, empty, log, now);
        }
        if (log.backup().isPresent()) {
            return nextOfBackup(head, empty, log, log.backup().get(), now);
        }
        if (!log.continuesArchive()) {
            failure = Optional.of("the leader's log does not continue the archive at offset " + head.end());
            return Optional.empty();
        }
        return roundIfDue(head, log, hasExpired(head, log.retention()), now);
    }

    /// Handles a log that starts after the archive's end, where uploads can continue only by dropping the archived
    /// records. If the log starts within the backlog, those records have expired under the former retention. A
    /// later start means lost files or outdated metadata, so retention or an operator must delete them first.
    private Optional<Work> nextAfterGap(ArchiveHead head, ArchiveHead empty, LogFacts log, Now now) {
        if (head.contents().isEmpty()
                || !log.start().isAfter(head.backlogEnd())
                || log.backup().isPresent()
                || log.retention().bytes().orElse(1) <= 0) {
            return Optional.of(new Begin(empty));
        }
        failure = Optional.of("the leader lacks the records after the archive's end, " + head.end()
                + ": elect a replica that has them, or delete the records before offset " + log.start());
        return hasExpired(head, log.retention()) && now.millis() >= tidyMillis
                ? Optional.of(new Round(head))
                : Optional.empty();
    }

    private Optional<Work> nextOfBackup(
            ArchiveHead head, ArchiveHead empty, LogFacts log, LogFacts.Backup backup, Now now) {
        if (log.highWatermark().isBefore(log.epochStart()) || log.stable().isBefore(backup.droppedDeletesEnd())) {
            // Wait: a backup of only the records known to be committed could replace a more complete backup.
            return Optional.empty();
        }
        if (head.contents().isEmpty()) {
            return head.end().equals(log.start()) ? roundIfDue(head, log, false, now) : Optional.of(new Begin(empty));
        }
        if (log.start().isBefore(head.end()) && beginsInLaterEpoch(head, backup)) {
            failure = Optional.of("the log may have lost all records of its backup, which is kept: if keys are"
                    + " missing, delete and restore the topic, or else switch remote.storage.enable off and on to give"
                    + " the backup up");
            return Optional.empty();
        }
        if (!log.continuesArchive()
                || lacksDeletes(head, backup)
                || isBloated(head, backup)
                || head.version() == damagedVersion) {
            return Optional.of(new Round(empty));
        }
        return roundIfDue(head, log, log.start().isAfter(head.start()), now);
    }

    /// A log that began again after the loss of all replicas must not replace the only copy of their records. A log
    /// that has copied a compaction gap over the whole backup has the same epochs, so it waits too.
    private static boolean beginsInLaterEpoch(ArchiveHead head, LogFacts.Backup backup) {
        return head.lastEpoch()
                .flatMap(last -> backup.firstEpoch().filter(first -> first.isAfter(last)))
                .isPresent();
    }

    /// Deleted keys would return from a backup that has their values but can no longer get their tombstones.
    private static boolean lacksDeletes(ArchiveHead head, LogFacts.Backup backup) {
        return backup.droppedDeletesEnd().isAfter(head.end());
    }

    /// Allows some slack, because a small log's footers may outweigh its batches and would cause endless re-uploads.
    private boolean isBloated(ArchiveHead head, LogFacts.Backup backup) {
        return head.sizeBytes() > 2 * backup.logBytes() + Math.min(config.blockBytes(), 4096);
    }

    private static boolean hasExpired(ArchiveHead head, ArchiveRetention retention) {
        return head.contents()
                .filter(contents -> !contents.oldestEnd().isAfter(head.start()) || retention.mayExpire(contents))
                .isPresent();
    }

    /// Every round applies retention, so a retention-only round waits one interval after the previous round.
    private Optional<Work> roundIfDue(ArchiveHead head, LogFacts log, boolean hasExpired, Now now) {
        boolean hasRecords = log.stable().isAfter(head.end());
        if ((hasRecords && (log.waitingBytes() >= config.roundBytes() || behindMillis(now) >= config.intervalMillis()))
                || (hasRecords && isFlushing(head))
                || (hasExpired && now.millis() >= tidyMillis)) {
            return Optional.of(new Round(head));
        }
        failure = Optional.empty();
        return Optional.empty();
    }

    /// Whether a due round may yield to appends: only its size has made it due, and its records are young and fit the
    /// local retention. A backup never waits, because compaction may drop its tombstones meanwhile.
    boolean mayWait(Round round, LogFacts log, Now now) {
        return log.backup().isEmpty()
                && !isFlushing(round.base())
                && log.waitingBytes() >= config.roundBytes()
                && log.waitingBytes() < log.localBytesMax()
                && behindMillis(now) < Math.min(config.intervalMillis(), YIELD_MILLIS_MAX);
    }

    private boolean isFlushing(ArchiveHead head) {
        return head.end().isBefore(flushEnd);
    }

    /// Makes the records before `end` due for upload as soon as they are below the last stable offset.
    void flush(Offset end, Now now) {
        flushEnd = end;
        retryMillis = Math.min(retryMillis, now.millis() + FLUSH_RETRY_MILLIS);
    }

    /// Returns why a flush makes no progress. A running round may still succeed.
    Optional<String> obstacle(Offset archiveEnd, Offset stable) {
        if (busy) {
            return Optional.empty();
        }
        return failure.isEmpty() && archiveEnd.isBefore(flushEnd) && !stable.isAfter(archiveEnd)
                ? Optional.of("an open transaction or missing replicas hold back the records from offset " + stable)
                : failure;
    }

    private void trackWaiting(Optional<ArchiveHead> head, LogFacts log, Now now) {
        var end = head.filter(_ -> log.backup().isEmpty() || log.continuesArchive())
                .map(ArchiveHead::end)
                .orElse(log.start());
        if (!log.highWatermark().isAfter(end)) {
            waitingSinceMillis = OptionalLong.empty();
            mark = Optional.empty();
        } else if (waitingSinceMillis.isEmpty()) {
            waitingSinceMillis =
                    OptionalLong.of(now.millis() - (end.isBefore(log.epochStart()) ? inheritedMillis(head, now) : 0));
        } else if (mark.isPresent() && !end.isBefore(mark.get().offset())) {
            waitingSinceMillis = OptionalLong.of(mark.get().millis());
            mark = Optional.empty();
        }
    }

    /// Returns how long records may have waited under former leaders, so that frequent elections cannot starve uploads.
    private long inheritedMillis(Optional<ArchiveHead> head, Now now) {
        return head.flatMap(ArchiveHead::contents)
                .map(contents -> Math.clamp(now.wallMillis() - contents.writtenMillis(), 0, config.intervalMillis()))
                .orElse(config.intervalMillis());
    }

    /// Requests a full re-upload of a compacted topic's backup, as long as its head has this version.
    void renew(long version) {
        damagedVersion = version;
    }

    void started(LogFacts log, Now now) {
        busy = true;
        mark = mark.or(() -> Optional.of(new Mark(log.stable(), now.millis())));
    }

    /// The quorum has accepted or refused the new head at `index`.
    void answered(long index, Now now) {
        busy = false;
        metadataIndexMin = index;
        tidyMillis = now.millis() + Math.min(config.intervalMillis(), Integer.MAX_VALUE);
        failures = 0;
        failure = Optional.empty();
    }

    void failed(String cause, long delayMillis, Now now) {
        busy = false;
        failures++;
        failure = Optional.of(cause);
        retryMillis = now.millis() + delayMillis;
    }

    /// Records that the proposal of the new head got no answer. It will be proposed again.
    void stalled(String cause) {
        failure = Optional.of(cause);
    }

    /// The number of rounds that have failed since the last commit.
    int failures() {
        return failures;
    }

    Optional<String> failure() {
        return failure;
    }

    long behindMillis(Now now) {
        return now.millis() - waitingSinceMillis.orElse(now.millis());
    }
}
