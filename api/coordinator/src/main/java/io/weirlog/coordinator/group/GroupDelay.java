package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Something that keeps a group from being stable: who has to do what, and since when.
public sealed interface GroupDelay {
    /// The partitions are about to be shared out anew.
    record Regrouping() implements GroupDelay {}

    /// A member has not acknowledged that it lost these.
    ///
    /// @param heldMillis how long it has not, as far as this coordinator knows
    /// @param silentMillis how long it has not been heard of
    /// @param fencedMillis after which others get the partitions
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

    /// A member is to get these, and others have them still.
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
    /// @param missing some of those that have not
    /// @param lastsMillis how long they have been called to
    /// @param endsMillis after which the group goes on without them
    record Joining(String cause, int joined, int members, List<MemberId> missing, long lastsMillis, long endsMillis)
            implements GroupDelay {
        public Joining {
            missing = List.copyOf(missing);
        }
    }

    /// The members of a classic group wait for its leader to say who gets what.
    record Assigning(String cause, List<MemberId> leader) implements GroupDelay {
        public Assigning {
            leader = List.copyOf(leader);
        }
    }
}
