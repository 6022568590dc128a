package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.link.FollowerStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Holds each follower's `Open` for an epoch that this broker has not begun yet.
///
/// A leader syncs before it begins an epoch (R4), so its followers usually ask too early. A refused follower asks again
/// only at a later tick, and `acks=all` waits for it. To the protocol, a held message is one that the network delays.
///
/// Only the owner thread may call it.
final class EarlyOpens {
    private static final long WAIT_MILLIS_MAX = 3_000;

    record Held(FollowerStream stream, FollowerMessage.Open open, long deadlineMillis) {}

    private final HostServices services;
    /// The held messages, at most one for each replica.
    private final List<Held> held = new ArrayList<>();

    EarlyOpens(HostServices services) {
        this.services = services;
    }

    /// Returns whether the message is held. It replaces an earlier `Open` in any case.
    ///
    /// @param leading whether this broker has begun the assignment's epoch
    boolean hold(FollowerStream stream, FollowerMessage.Open open, PartitionAssignment known, boolean leading) {
        held.removeIf(one -> one.stream().follower().equals(stream.follower()));

        boolean early = open.leaderEpoch().equals(known.leaderEpoch())
                ? !leading && known.isLedBy(services.self())
                : open.leaderEpoch().isAfter(known.leaderEpoch());
        return early
                && known.metadata().replicas().contains(stream.follower())
                && held.add(new Held(stream, open, services.nowMillis() + WAIT_MILLIS_MAX));
    }

    void forget(FollowerStream stream) {
        held.removeIf(one -> one.stream().equals(stream));
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /// Returns the messages for a leader that has begun its epoch. Those of later epochs stay.
    List<Held> takeUpTo(LeaderEpoch begun) {
        return take(one -> !one.open().leaderEpoch().isAfter(begun));
    }

    void refuseOverdue(PartitionAssignment known) {
        for (var late : take(one -> one.deadlineMillis() <= services.nowMillis())) {
            late.stream().answer(known.id(), NotLeaderReplies.notLeading(late.open(), known.leaderEpoch()));
        }
    }

    private List<Held> take(Predicate<Held> condition) {
        if (held.isEmpty()) {
            return List.of();
        }
        var taken = held.stream().filter(condition).toList();
        held.removeAll(taken);
        return taken;
    }
}
