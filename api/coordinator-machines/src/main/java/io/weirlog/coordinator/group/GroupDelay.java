package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// A reason why a group is not stable.
public sealed interface GroupDelay {
    /// A new target assignment is about to be computed.
    record Regrouping() implements GroupDelay {}

    /// A member has not acknowledged the revocation of these partitions.
    ///
    /// @param heldMillis how long the revocation has been pending at this coordinator
    /// @param silentMillis the time since the member's last heartbeat
    /// @param fencedMillis the time left until the member is fenced and others get the partitions
    record Revoking(
            MemberId member,
            NavigableSet<TopicPartition> partitions,
            long heldMillis,
            long silentMillis,
            long fencedMillis)
            implements GroupDelay {
        public Revoking {
            partitions = Collections.unmodifiableNavigableSet(new TreeSet<>(partitions));
        }
    }

    /// A member waits for these partitions, which other members still hold.
    record Waiting(MemberId member, NavigableSet<TopicPartition> partitions, List<MemberId> holders)
            implements GroupDelay {
        public Waiting {
            partitions = Collections.unmodifiableNavigableSet(new TreeSet<>(partitions));
            holders = List.copyOf(holders);
        }
    }

    /// The members of a classic group have to join again.
    ///
    /// @param cause in plain words
    /// @param missing some of the members that have not rejoined
    /// @param lastsMillis the time since the join phase began
    /// @param endsMillis the time left until the group continues without the missing members
    record Joining(String cause, int joined, int members, List<MemberId> missing, long lastsMillis, long endsMillis)
            implements GroupDelay {
        public Joining {
            missing = List.copyOf(missing);
        }
    }

    /// The members of a classic group wait for its leader to send the assignment.
    record Assigning(String cause, List<MemberId> leader) implements GroupDelay {
        public Assigning {
            leader = List.copyOf(leader);
        }
    }
}
