package io.weirlog.coordinator;

import io.weirlog.common.TopicId;
import java.util.function.Predicate;

/// What a coordinator knows of its cluster's place in a pair of sites.
///
/// @param isCopy whether a mirror keeps the topic closed
public record SiteView(Role role, Predicate<TopicId> isCopy) {
    public static final SiteView PRIMARY = new SiteView(Role.PRIMARY, _ -> false);

    public enum Role {
        /// Also a cluster that rehearses, and one that is in no pair.
        PRIMARY,
        DEMOTING,
        DEMOTED,
        STANDBY,
        PROMOTING
    }

    /// Whether the other site may have read the positions of groups and queues for the last time.
    public boolean hasHandedOver() {
        return role == Role.DEMOTED || role == Role.STANDBY;
    }
}
