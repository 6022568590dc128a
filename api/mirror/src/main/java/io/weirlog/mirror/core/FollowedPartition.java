package io.weirlog.mirror.core;

import io.weirlog.common.Backoff;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.storage.v1.MirroredPartition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The progress of one partition's copy.
///
/// ```
/// closed ──a newer survey──► comparing ──equal──► copying
///    ▲───────── any failure, or a new leader ─────────┘
/// ```
///
/// Only a survey that began after a failure may open the partition again. It shows whether the source has come back
/// with a recovery open, and who leads now.
final class FollowedPartition {
    private static final Backoff BACKOFF = new Backoff(100, 30_000);

    /// The copy equals the source before this offset, unless the partition is closed.
    MirroredPartition checked;

    Optional<Refusal> refusal = Optional.empty();

    private @Nullable Lane lane;
    private boolean isCopying;
    private long closedInSurvey;
    private long retryMillis = Long.MIN_VALUE;
    private int failures;

    /// The copy's end when the running survey began. Both clusters must show at least that much.
    private long surveyedEnd;

    /// Whether compaction may have removed a tombstone before it was copied. An earlier process may have seen that.
    private boolean hasHoles = true;

    private boolean isComparingKeys;
    private long keysComparedFor;

    /// Only a key check that passes ends the refusal of one. Each lane tries, as no reading asks a stopped topic.
    private boolean areKeysRefused;

    /// The topic's entry counts the gaps before this offset.
    private long countedEnd;
    /// The lane may fill the gaps before this offset.
    private long fillableEnd;

    FollowedPartition(MirroredPartition stored) {
        this.checked = stored.toBuilder().clearCountedOffset().build();
        this.countedEnd = stored.getCountedOffset();
    }

    MirroredPartition entry() {
        return checked.toBuilder().setCountedOffset(countedEnd).build();
    }

    /// Returns how many of the offsets no lane has reported before.
    long missed(LaneEvent.Missed gap) {
        long fresh = gap.lane()
                .source()
                .gaps()
                .of(gap.lane().partition())
                .between(Math.max(gap.from(), countedEnd), gap.end());
        countedEnd = Math.max(countedEnd, gap.end());
        return fresh;
    }

    /// Lets the lane fill the gaps that are stored as counted, and returns whether others wait for a write.
    boolean fill(long storedEnd, List<Effect> effects) {
        long end = Math.min(storedEnd, countedEnd);
        if (isCopying && lane != null && end > fillableEnd) {
            fillableEnd = end;
            effects.add(new Effect.Fill(lane, end));
        }
        return storedEnd < countedEnd;
    }

    boolean has(Lane other) {
        return lane != null && lane.id() == other.id();
    }

    boolean hasReached(long end) {
        return isCopying && checked.getCheckedOffset() >= end;
    }

    boolean isDue(Time now) {
        return lane == null && now.millis() >= retryMillis;
    }

    boolean mayOpen(long survey, Time now) {
        return isDue(now) && survey > closedInSurvey;
    }

    void surveyBegins() {
        surveyedEnd = isCopying ? checked.getCheckedOffset() : 0;
    }

    /// Returns whether a cluster may have lost records without a word to the lane.
    boolean isInDoubt(TopicView source, TopicView target, Optional<Extent> original, Optional<Extent> copy) {
        if (lane == null) {
            return false;
        }
        int number = lane.partition();
        return !lane.source().leaders().get(number).equals(source.leaders().get(number))
                || !lane.target().leaders().get(number).equals(target.leaders().get(number))
                || Stream.concat(original.stream(), copy.stream())
                        .anyMatch(extent -> extent.ends().get(number) < surveyedEnd);
    }

    void open(Lane next, List<Effect> effects) {
        lane = next;
        effects.add(new Effect.Compare(next, checked));
    }

    void equal(LaneEvent.Equal equal, List<Effect> effects) {
        hasHoles |= equal.end().getCheckedOffset() > checked.getCheckedOffset();
        if (equal.end().getCheckedOffset() < checked.getCheckedOffset()) {
            // The target has lost records, which the next gap may include. It is better to count an old gap twice.
            countedEnd = Math.min(countedEnd, equal.end().getCheckedOffset());
        }
        checked = equal.end();
        isCopying = true;
        effects.add(new Effect.Copy(equal.lane(), checked));
        if (areKeysRefused) {
            isComparingKeys = true;
            effects.add(new Effect.CompareKeys(equal.lane(), checked.getCheckedOffset()));
        }
    }

    void copied(LaneEvent.Copied copied) {
        // A gap has no leader epoch, and the next comparison needs that of the last record.
        checked = checked.toBuilder().mergeFrom(copied.end()).build();
        hasHoles |= copied.hasHoles();
        works();
    }

    void works() {
        if (!areKeysRefused) {
            refusal = Optional.empty();
            failures = 0;
        }
    }

    void broken(LaneEvent.Broken broken, long survey, Time now, long pauseMillisMax, List<Effect> effects) {
        refusal =
                Optional.of(Refusal.after(refusal, "partition " + broken.lane().partition(), broken.problem(), now));
        retryMillis = now.millis() + Math.min(BACKOFF.millis(failures), pauseMillisMax);
        failures = Math.min(failures + 1, Byte.MAX_VALUE);
        close(survey, effects);
    }

    /// @param survey the number of the latest survey that has begun
    void close(long survey, List<Effect> effects) {
        if (lane != null) {
            effects.add(new Effect.Close(lane));
            closedInSurvey = survey;
        }
        if (isComparingKeys) {
            hasHoles = true;
            keysComparedFor = 0;
        }
        lane = null;
        fillableEnd = 0;
        isCopying = false;
        isComparingKeys = false;
        surveyedEnd = 0;
    }

    /// Returns whether the copy has no key that the source had deleted at the reading. Otherwise a comparison runs.
    ///
    /// @param isOverdue whether the source may have removed a tombstone that it got after the last checkpoint
    boolean hasNoDeletedKeys(long reading, boolean isOverdue, List<Effect> effects) {
        if (isOverdue && hasHoles && keysComparedFor != reading && !isComparingKeys && lane != null) {
            hasHoles = false;
            isComparingKeys = true;
            keysComparedFor = reading;
            effects.add(new Effect.CompareKeys(lane, checked.getCheckedOffset()));
        }
        hasHoles &= isOverdue;
        return !isComparingKeys;
    }

    boolean isComparingKeys() {
        return isComparingKeys;
    }

    void keysRefused() {
        areKeysRefused = true;
    }

    void keysEqual() {
        areKeysRefused = false;
        isComparingKeys = false;
    }
}
