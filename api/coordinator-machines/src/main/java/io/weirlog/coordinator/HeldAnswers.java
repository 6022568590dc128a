package io.weirlog.coordinator;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Holds the answers of one loaded machine until the records that they depend on are committed.
///
/// Only a watermark of the machine's own leader epoch counts: after a change of leaders other records may lie at the
/// same offsets, and a watermark beyond them says nothing about ours (G2, KAFKA-20634).
///
/// @param <A> an answer
public class HeldAnswers<A> {
    private final LeaderEpoch epoch;
    private final Deque<Held<A>> held = new ArrayDeque<>();
    private Offset end;
    private Offset highWatermark = Offset.ZERO;

    private record Held<A>(Offset end, List<A> answers) {}

    /// @param epoch the leader epoch in which the machine was loaded and appends
    /// @param end one past the last record that it was loaded from
    public HeldAnswers(LeaderEpoch epoch, Offset end) {
        this.epoch = epoch;
        this.end = end;
    }

    /// Notes that the records before `newEnd` were appended in the machine's epoch. Later answers wait for them too.
    public void appended(Offset newEnd) {
        Invariant.check(!newEnd.isBefore(end), "G2: a coordinator's log shrinks from %s to %s", end, newEnd);
        end = newEnd;
    }

    /// Holds answers until all records appended so far are committed. Returns the answers that can be sent now.
    public List<A> hold(List<A> answers) {
        if (answers.isEmpty()) {
            return List.of();
        }
        held.addLast(new Held<>(end, answers));
        return released();
    }

    /// Records the high watermark reported in `leaderEpoch`, and returns the answers that can be sent now.
    public List<A> committed(LeaderEpoch leaderEpoch, Offset watermark) {
        if (counts(leaderEpoch, epoch) && watermark.isAfter(highWatermark)) {
            highWatermark = watermark;
        }
        return released();
    }

    /// Whether a watermark applies to this machine's records.
    protected boolean counts(LeaderEpoch ofWatermark, LeaderEpoch own) {
        return ofWatermark.equals(own);
    }

    private List<A> released() {
        var released = new ArrayList<A>();
        while (!held.isEmpty() && !held.getFirst().end().isAfter(highWatermark)) {
            released.addAll(held.removeFirst().answers());
        }
        return released;
    }
}
