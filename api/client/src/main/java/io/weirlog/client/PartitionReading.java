package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.Batch;
import io.weirlog.v1.Seek;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// A consumer's position and state in one partition. Pure; it outlives streams.
///
/// | What happens | `position` | `atEnd` |
/// |---|---|---|
/// | a record is returned | one past it | no |
/// | a batch message is used up | its `next_offset`, which may lie further: compaction leaves gaps | no |
/// | the end is told | that end: nothing lies between | yes |
/// | a seek | its target; batches sent before it no longer count | no |
/// | another stream | – | no |
///
/// A new stream requests the partition at its position, and the broker later replies with an assignment number. A seek
/// in between is sent only once that number is known, because an earlier stream's number may mean another partition.
final class PartitionReading {
    /// Most transactions end sooner than this, and are not worth a warning.
    private static final long TRANSACTION_NOTICE_NANOS = 1_000_000_000;

    private final PartitionRef partition;
    /// Empty from a move to another site until the next assignment.
    private ByteString topicId;
    private int assignment;
    /// Whether `assignment` belongs to the current stream.
    private boolean named;
    private long position;
    /// The seek id that a batch of the home stream must carry to be accepted.
    private long seekId;
    /// Whether the batches come from a direct stream, which has no seeks.
    private boolean direct;

    /// One past the last record that a poll has returned.
    private long returnedEnd;
    /// The last high watermark that a broker has reported.
    private long highWatermark;
    private long gapOffsets;
    /// The lowest one since the start or the last seek. An open transaction may keep the readable end below it.
    private long goal = Long.MAX_VALUE;
    private OptionalLong blockedSinceNanos = OptionalLong.empty();
    private boolean blockNoticed;

    private long lastSeekId;
    /// Whether the position was reached by reading. If so, a broker that reports it as beyond the end is lagging.
    private boolean reached;
    /// Whether the position has changed and the current stream still needs a seek.
    private boolean moved;
    private ReadEpoch epoch = ReadEpoch.UNKNOWN;
    /// Whether the start position is known to be resolved.
    private boolean confirmed;
    private boolean startUnknown;
    /// The start position, if it overrides the consumer's options.
    private Optional<StartAt> ownStart = Optional.empty();
    private boolean paused;
    private boolean atEnd;
    /// Whether no batch may have been discarded since the last accepted one, so that an end-of-partition offset is
    /// reliable.
    private boolean inStep = true;
    private boolean unreadable;
    private OptionalLong damagedAt = OptionalLong.empty();
    /// Whether a batch or an end-of-partition message has arrived since [#rerouted].
    private boolean served;
    private int troubles;
    private long troubledSinceNanos;

    PartitionReading(PartitionRef partition, ByteString topicId, int assignment, long position) {
        this.partition = partition;
        this.topicId = topicId;
        this.assignment = assignment;
        this.named = true;
        this.position = position;
    }

    /// Returns whether the start may be unresolved. A broker reports offset 0 if its lookup fails.
    private boolean isStartHidden() {
        return !confirmed && position == 0;
    }

    /// Overrides the start from the options, for as long as the broker has not resolved it.
    void startAt(StartAt start) {
        ownStart = Optional.of(start);
    }

    Optional<StartAt> ownStart() {
        return ownStart;
    }

    /// Records that the broker has resolved the start position.
    void located() {
        confirm();
    }

    /// Sets the leader epoch that was committed with the start position.
    void startsAfter(ReadEpoch committed) {
        epoch = committed;
    }

    boolean isServed() {
        return served;
    }

    /// Records that the partition was redirected, or has returned to the home stream.
    void rerouted() {
        direct = false;
        served = false;
        atEnd = false;
    }

    /// Keeps the position, because a copy has the offsets of its original. Its id and its leader epochs differ.
    void changedSite() {
        topicId = ByteString.EMPTY;
        epoch = ReadEpoch.UNKNOWN;
        rerouted();
    }

    void identified(ByteString id) {
        topicId = id;
    }

    /// Records that a broker has named another leader. That broker may have been unable to look up the start.
    void ledElsewhere() {
        startUnknown = isStartHidden();
        confirmed = !startUnknown;
        troubles = 0;
    }

    /// Records that a direct stream reads from the position. It has no earlier batches, and needs no seek.
    void requestedDirectly() {
        moved = false;
        direct = true;
        inStep = true;
    }

    PartitionRef partition() {
        return partition;
    }

    ByteString topicId() {
        return topicId;
    }

    int assignment() {
        return assignment;
    }

    long position() {
        return position;
    }

    OptionalInt lastLeaderEpoch() {
        return epoch.leaderEpoch();
    }

    ReadEpoch epoch() {
        return epoch;
    }

    /// Returns what is known of an offset that need not be the position.
    ReadEpoch epochBefore(long offset) {
        var isInEpoch = offset < position && offset > epoch.readFrom().orElse(position);
        return offset == position || isInEpoch ? epoch : ReadEpoch.UNKNOWN;
    }

    boolean isPaused() {
        return paused;
    }

    boolean isAtEnd() {
        return atEnd && position >= goal;
    }

    /// Returns true once, when calls have found the partition behind an open transaction for a while.
    boolean takeTransactionNotice(long nowNanos) {
        if (!atEnd || position >= goal || blockNoticed) {
            blockedSinceNanos = OptionalLong.empty();
            return false;
        }
        blockedSinceNanos = OptionalLong.of(blockedSinceNanos.orElse(nowNanos));
        blockNoticed = nowNanos - blockedSinceNanos.getAsLong() >= TRANSACTION_NOTICE_NANOS;
        return blockNoticed;
    }

    /// Records that the stream has ended, so the partition is no longer known to be caught up.
    void interrupted() {
        atEnd = false;
    }

    /// Records that a new stream has requested the partition at its position and has no assignment number yet.
    void requested() {
        named = false;
        moved = false;
    }

    /// Continues on a new stream under this assignment number.
    void reassigned(int assignment, long startOffset) {
        renumbered(assignment);
        inStep = !paused && !moved;
        atEnd = false;
        startTold(startOffset);
    }

    /// Takes the number on a new home stream, without disturbing the reads on a direct one.
    void renumbered(int assignment) {
        this.assignment = assignment;
        named = true;
        seekId = 0;
    }

    /// @param startOffset the broker's start offset; 0 if its lookup failed
    void startTold(long startOffset) {
        if (startUnknown && startOffset > 0) {
            position = startOffset;
            confirm();
        }
    }

    /// Returns whether the partition has an assignment number on the current stream, which requests need.
    boolean isNamed() {
        return named;
    }

    /// Returns the pending seek, if there is one and the assignment number is known. From then on, only batches with
    /// its id are accepted.
    Optional<Seek> takeSeek() {
        if (!named || !moved) {
            return Optional.empty();
        }
        moved = false;
        seekId = ++lastSeekId;
        var seek = Seek.newBuilder()
                .setSeekId(seekId)
                .setAssignment(assignment)
                .setPosition(ToProto.start(StartAt.offset(position)));
        epoch.addTo(seek);
        return Optional.of(seek.build());
    }

    /// Returns whether a batch continues from the current position.
    boolean accepts(Batch batch) {
        var isCurrent = !moved && (direct || batch.getSeekId() == seekId);
        return !paused && !unreadable && isCurrent && batch.getNextOffset() > position;
    }

    void began() {
        served = true;
        confirm();
        inStep = true;
        atEnd = false;
        troubles = 0;
    }

    void returned(long offset, OptionalInt leaderEpoch) {
        returnedEnd = offset + 1;
        passed(returnedEnd, leaderEpoch);
    }

    long returnedEnd() {
        return returnedEnd;
    }

    void highWatermark(long offset) {
        highWatermark = offset;
        goal = Math.min(goal, offset);
    }

    /// Notes the offsets that failovers have skipped from the current batch on.
    void gapOffsets(long offsets) {
        gapOffsets = offsets;
    }

    long lag() {
        long offsets = isAtEnd() ? 0 : Math.max(0, highWatermark - position);
        // Fewer offsets are left once the position has passed the gap.
        return offsets >= gapOffsets ? offsets - gapOffsets : offsets;
    }

    /// Advances past a batch that was fully read or skipped, and keeps its leader epoch. A skipped batch may start a
    /// new epoch, and with the older epoch brokers would report the position as truncated.
    void passed(long nextOffset, OptionalInt leaderEpoch) {
        if (nextOffset > position) {
            if (leaderEpoch.isEmpty()) {
                epoch = ReadEpoch.UNKNOWN;
            } else if (epoch.readFrom().isEmpty() || !leaderEpoch.equals(epoch.leaderEpoch())) {
                epoch = new ReadEpoch(leaderEpoch, OptionalLong.of(position));
            }
            position = nextOffset;
            reached = true;
        }
    }

    void finished(long nextOffset) {
        position = Math.max(position, nextOffset);
        reached = true;
    }

    /// Handles the broker's report that all visible records below `nextOffset` were sent. The position does not advance
    /// if a batch may have been discarded, as after a seek.
    void endTold(long nextOffset, long watermark) {
        if (!unreadable && !moved && (nextOffset == position || (nextOffset > position && (inStep || startUnknown)))) {
            served = true;
            confirm();
            position = nextOffset;
            reached = true;
            atEnd = true;
            highWatermark(watermark);
            troubles = 0;
        }
    }

    /// Moves the position to the target. [#takeSeek] then returns the request to send.
    void sought(long target) {
        confirm();
        position = target;
        goal = Long.MAX_VALUE;
        reached = false;
        epoch = ReadEpoch.UNKNOWN;
        readAgain();
    }

    /// Moves back to a record that was returned but not handled. Unlike a seek, this keeps what is known of its epoch.
    void rewound(long target) {
        var known = epochBefore(target);
        sought(target);
        epoch = known;
    }

    /// Requests the current position again. Unlike a seek, this keeps the leader epoch and `reached`, so that a new
    /// leader still detects a truncation, and a lagging leader causes no offset reset.
    void readAgain() {
        moved = true;
        inStep = false;
        atEnd = false;
        unreadable = false;
        troubles = 0;
    }

    /// Whether the batch at the position was found damaged.
    boolean isAtDamage() {
        return damagedAt.equals(OptionalLong.of(position));
    }

    boolean isReached() {
        return reached;
    }

    /// Whether the position was changed since this stream assigned it.
    boolean hasSought() {
        return seekId != 0;
    }

    void pause() {
        paused = true;
        inStep = false;
    }

    /// Records that a batch was discarded.
    void discarded(Batch batch) {
        inStep = false;
        if (startUnknown) {
            position = batch.getBaseOffset();
            confirm();
        }
    }

    /// Resumes with a seek ([#takeSeek]), because batches were discarded during the pause. No seek is needed while the
    /// assignment number or the start is unknown, because the broker has then sent nothing.
    void resume() {
        paused = false;
        inStep = false;
        atEnd = false;
        moved |= named && !startUnknown;
    }

    /// Marks the batch at this position as corrupt. No batch is accepted until a seek.
    ///
    /// @return whether the damage is met for the first time
    boolean unreadable() {
        var isNew = damagedAt.isEmpty() || damagedAt.getAsLong() != position;
        damagedAt = OptionalLong.of(position);
        unreadable = true;
        inStep = false;
        return isNew;
    }

    /// Counts a transient error, and returns the count since the last batch. If the error precedes all data, the start
    /// may be unresolved and [#position] meaningless.
    int troubled(long nowNanos) {
        startUnknown = isStartHidden();
        if (troubles == 0) {
            troubledSinceNanos = nowNanos;
        }
        return ++troubles;
    }

    /// Returns whether the configured start has not been resolved to an offset.
    boolean isStartUnknown() {
        return startUnknown;
    }

    /// Returns whether the position is known to be resolved.
    boolean isLocated() {
        return confirmed;
    }

    private void confirm() {
        confirmed = true;
        startUnknown = false;
    }

    /// Returns the time since the first of the consecutive transient errors, or 0 if there are none.
    long troubledNanos(long nowNanos) {
        return troubles == 0 ? 0 : nowNanos - troubledSinceNanos;
    }

    /// Resets the count of transient errors.
    void complained() {
        troubles = 0;
    }
}
