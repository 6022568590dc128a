package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Backoff;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.Loss;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Decides when a replica's broker verifies and repairs one partition's archive. Pure; not thread-safe.
///
/// | Event | Next round |
/// |---|---|
/// | a leader has not verified for an interval, or not since its start | at once |
/// | a suspected loss, a request, or another broker's repair | at once |
/// | a round finds the first losses | at once on a leader, which checks again and repairs |
/// | an upload overtakes the repair | at once on a leader, while uploads pause |
/// | a repair is committed | after the uploads have had a turn. It reads the new objects |
/// | losses remain, or the store fails | after a delay that doubles |
final class VerifyMachine {
    private static final int SUSPECTS_MAX = 2 * VerifyRound.LOSSES_MAX;
    private static final long RETRY_MILLIS_MAX = 600_000;

    /// A follower waits this many rounds for a repair by the leader, which usually has the same records.
    private static final int FOLLOWER_WAIT_ROUNDS = 3;

    /// A request waits for this many rounds, about a minute, for a compacted topic's new backup or a follower's repair.
    private static final int REQUEST_WAIT_ROUNDS = 9;

    /// How long uploads wait before they skip lost objects, which may reappear or be repaired by a follower meanwhile.
    private static final long HOLE_WAIT_MILLIS = 600_000;

    /// @param suspects offsets whose objects are read in full
    /// @param isolates whether a new manifest is written although some of its lost parts cannot be rebuilt
    /// @param consent the lost records that an operator gives up
    record Task(
            ArchiveHead head,
            List<Offset> suspects,
            boolean repairs,
            boolean isolates,
            Optional<OffsetRange> consent) {}

    private final long intervalMillis;
    private final long uploadTurnMillis;
    private final Backoff retry;
    private final NavigableSet<Offset> suspects = new TreeSet<>();
    private Optional<ArchiveHead> head = Optional.empty();
    private boolean leads;
    private boolean compacted;
    private boolean busy;
    private boolean pausesUploads;
    private boolean settled = true;

    /// Whether a reason for a round has come up since the last one began.
    private boolean doubted;

    private long retryMillis = Long.MAX_VALUE;
    private long regularMillis = Long.MIN_VALUE;
    private long ageStartMillis;
    private boolean verified;
    private long lossStartMillis;
    private long metadataIndexMin;
    private int fruitlessRounds;
    private long renewalVersion = ArchiveHead.NO_VERSION;
    private long givenUpRecords;
    private List<Loss> found = List.of();
    private List<Loss> unrepaired = List.of();
    private Optional<OffsetRange> consent = Optional.empty();
    private Optional<String> failure = Optional.empty();

    VerifyMachine(UploadConfig uploads, long intervalMillis) {
        this.intervalMillis = intervalMillis;
        this.uploadTurnMillis = 2 * uploads.tickMillis();
        this.retry = new Backoff(uploads.retry().firstMillis(), Math.min(intervalMillis, RETRY_MILLIS_MAX));
    }

    /// Updates the machine with the partition's current state.
    void observe(ArchiveHead current, boolean isLeader, boolean isCompacted, long nowMillis) {
        if (isLeader && !leads && nowMillis >= regularMillis) {
            ageStartMillis = nowMillis;
            verified = false;
        }
        leads = isLeader;
        compacted = isCompacted;
        if (!found.isEmpty()
                && head.filter(former -> mayHaveHealed(former, current)).isPresent()) {
            doubt(List.of());
        }
        head = Optional.of(current);
    }

    /// Ignores ordinary uploads, which repair nothing and change a busy partition's head every few seconds.
    private boolean mayHaveHealed(ArchiveHead former, ArchiveHead current) {
        return (current.start().isAfter(former.start())
                        && !current.start().isBefore(found.getFirst().offsets().to()))
                || (former.version() != current.version()
                        && current.version() != metadataIndexMin
                        && (compacted || former.end().equals(current.end())));
    }

    void doubt(Collection<Offset> offsets) {
        offsets.forEach(this::suspect);
        doubted = true;
        settled = false;
    }

    /// Ignores known losses, which readers report repeatedly.
    void readFailed(Offset offset) {
        if (!isLost(OffsetRange.at(offset)) && !suspects.contains(offset)) {
            doubt(List.of(offset));
        }
    }

    void storeReturned() {
        regularMillis = Long.MIN_VALUE;
        doubted |= failure.isPresent();
    }

    /// @param givenUp the offsets whose loss the operator accepts, until this request is settled
    void request(Collection<Offset> offsets, Optional<OffsetRange> givenUp) {
        doubt(offsets);
        fruitlessRounds = 0;
        consent = givenUp.or(() -> consent);
    }

    private void suspect(Offset offset) {
        suspects.add(offset);
        if (suspects.size() > SUSPECTS_MAX) {
            suspects.removeFirst();
        }
    }

    boolean isDue(long nowMillis, long metadataIndex) {
        return !busy
                && metadataIndex >= metadataIndexMin
                && (doubted || nowMillis >= (leads && retryMillis == Long.MAX_VALUE ? regularMillis : retryMillis));
    }

    /// Whether a reader, an upload or an operator may be waiting for the next round.
    boolean isUrgent() {
        return !settled || pausesUploads;
    }

    Task start(long nowMillis) {
        boolean repairs = !found.isEmpty() && (leads || fruitlessRounds >= FOLLOWER_WAIT_ROUNDS);
        busy = true;
        doubted = false;
        // Pause uploads, because a damaged backup is uploaded again only while its head is the current one.
        pausesUploads |= repairs && compacted && head.orElseThrow().version() != renewalVersion;
        boolean isolates = leads && repairs && nowMillis - lossStartMillis >= HOLE_WAIT_MILLIS;
        return new Task(head.orElseThrow(), List.copyOf(suspects), repairs, isolates, consent.filter(_ -> leads));
    }

    /// Records the findings of a round that has not changed the head.
    void verified(Task task, VerifyRound.Result result, long nowMillis) {
        take(task, result, nowMillis);
        if (found.isEmpty()) {
            unrepaired = List.of();
            fruitlessRounds = 0;
            retryMillis = Long.MAX_VALUE;
            settle();
        } else if (!task.repairs()) {
            settled = false;
            retryMillis = leads ? nowMillis : afterDelay(nowMillis);
        } else {
            unrepaired = result.unrepaired();
            renewalVersion = compacted ? task.head().version() : ArchiveHead.NO_VERSION;
            retryMillis = afterDelay(nowMillis);
            if (!compacted || fruitlessRounds >= REQUEST_WAIT_ROUNDS) {
                settle();
            }
        }
    }

    /// Records the findings of a round whose repair the quorum has accepted at `index`.
    void repaired(Task task, VerifyRound.Result result, long index, long nowMillis) {
        take(task, result, nowMillis);
        unrepaired = result.unrepaired();
        metadataIndexMin = index;
        retryMillis = nowMillis + uploadTurnMillis;
    }

    /// The head or the leader changed during a repair. Uploads now pause, or they could overtake each attempt.
    void overtaken(long index, long nowMillis) {
        pausesUploads = leads;
        busy = false;
        metadataIndexMin = index;
        retryMillis = leads ? nowMillis : afterDelay(nowMillis);
        if (!leads && fruitlessRounds >= REQUEST_WAIT_ROUNDS) {
            unrepaired = found;
            failure = Optional.of("uploads overtake this follower's repair: make it the leader");
            settle();
        }
    }

    void failed(String cause, long nowMillis) {
        busy = false;
        pausesUploads = false;
        failure = Optional.of(cause);
        unrepaired = unrepaired.isEmpty() ? found : unrepaired;
        retryMillis = afterDelay(nowMillis);
        settle();
    }

    private void take(Task task, VerifyRound.Result result, long nowMillis) {
        busy = false;
        pausesUploads = false;
        failure = Optional.empty();
        lossStartMillis = found.isEmpty() ? nowMillis : lossStartMillis;
        found = result.found();
        givenUpRecords = result.givenUpRecords();
        renewalVersion = ArchiveHead.NO_VERSION;
        ageStartMillis = nowMillis;
        verified = true;
        regularMillis = nowMillis + intervalMillis;
        // A listing cannot reveal corruption, so a lost object stays suspect until it has been read in full.
        if (!doubted) {
            task.suspects().stream()
                    .filter(offset -> !isLost(OffsetRange.at(offset)))
                    .forEach(suspects::remove);
        }
        found.forEach(loss -> suspect(loss.offsets().to().plus(-1)));
    }

    private long afterDelay(long nowMillis) {
        return nowMillis + retry.millis(fruitlessRounds++);
    }

    private void settle() {
        if (!doubted) {
            settled = true;
            consent = Optional.empty();
        }
    }

    private boolean isLost(OffsetRange offsets) {
        return found.stream().anyMatch(loss -> loss.offsets().overlaps(offsets));
    }

    /// Whether a repair may need the local copy of these offsets. A suspected object's offset range is not known yet.
    boolean needs(OffsetRange offsets) {
        return isLost(offsets) || suspects.stream().anyMatch(offset -> !isLost(OffsetRange.at(offset)));
    }

    boolean pausesUploads() {
        return pausesUploads;
    }

    /// Returns the version of a compacted topic's head that has losses. Compaction has changed the log since, so the
    /// backup can only be replaced as a whole.
    long damagedBackupVersion() {
        return renewalVersion;
    }

    ArchiveHealth health(TopicPartition partition, Optional<String> retentionFailure, long nowMillis) {
        return new ArchiveHealth(
                partition,
                leads,
                unrepaired,
                failure,
                retentionFailure,
                leads ? nowMillis - ageStartMillis : 0,
                leads && verified,
                leads ? givenUpRecords : 0,
                settled);
    }
}
