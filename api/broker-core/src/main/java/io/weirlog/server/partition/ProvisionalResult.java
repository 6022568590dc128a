package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import java.util.Optional;

/// A result from this broker's view of a partition, which may still need a [LeadershipCheck].
///
/// @param in the epoch in which this broker must still lead for the result to hold; empty if it always holds
public record ProvisionalResult<T>(T outcome, Optional<LeaderEpoch> in) {
    static <T> ProvisionalResult<T> surely(T outcome) {
        return new ProvisionalResult<>(outcome, Optional.empty());
    }

    static <T> ProvisionalResult<T> in(LeaderEpoch epoch, T outcome) {
        return new ProvisionalResult<>(outcome, Optional.of(epoch));
    }
}
