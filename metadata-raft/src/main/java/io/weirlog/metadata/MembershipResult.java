package io.weirlog.metadata;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;

/// The result of a request to add or remove a voter.
public sealed interface MembershipResult {
    /// The voter set is as requested.
    record Done(List<BrokerId> voters) implements MembershipResult {
        public Done {
            voters = List.copyOf(voters);
        }
    }

    /// Nothing was changed. The message says what to do.
    record Refused(Reason reason, String message) implements MembershipResult {}

    /// This node is not the active controller. Retry at `active`, or look up the active controller again.
    record NotActive(Optional<BrokerId> active) implements MembershipResult {}

    /// The change may have been applied or may still be. Check the voter set and retry.
    record Unknown(String message) implements MembershipResult {}

    enum Reason {
        /// The node votes already, under another address. A voter keeps its address.
        OTHER_ENDPOINT,
        TOO_MANY_VOTERS,
        NOT_A_VOTER,
        LAST_VOTER,
        /// A voter is unresponsive or lagging, so the change could cost the quorum its majority.
        QUORUM_AT_RISK,
        /// Another change is not finished.
        CHANGE_UNDER_WAY,
        /// The log no longer shows whether an earlier attempt has made the change.
        HISTORY_GONE,
        /// The node to be added does not answer or does not catch up.
        JOINER_UNREACHABLE
    }
}
