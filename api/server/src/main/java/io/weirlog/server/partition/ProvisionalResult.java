package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import java.util.Optional;

/// What this broker says of a partition as it knows it.
///
/// @param in it is true if this broker still leads in that epoch; empty: it is in any case
public record ProvisionalResult<T>(T outcome, Optional<LeaderEpoch> in) {
    static <T> ProvisionalResult<T> surely(T outcome) {
        return new ProvisionalResult<>(outcome, Optional.empty());
    }

    static <T> ProvisionalResult<T> in(LeaderEpoch epoch, T outcome) {
        return new ProvisionalResult<>(outcome, Optional.of(epoch));
    }
}
