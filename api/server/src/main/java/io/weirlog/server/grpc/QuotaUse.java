package io.weirlog.server.grpc;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// What a call uses of its client's quotas.
///
/// @param keys by which the client may have to wait; at least one
record QuotaUse(RequestOrigin origin, List<QuotaKey> keys) {
    /// Asked for each answer of a stream.
    boolean isLimited() {
        for (var key : keys) {
            if (origin.isLimited(key)) {
                return true;
            }
        }
        return false;
    }

    /// How long the client has to wait before it goes on.
    Duration owed() {
        var longest = Duration.ZERO;
        for (var key : keys) {
            var owed = origin.charge(key, 0);
            longest = owed.compareTo(longest) > 0 ? owed : longest;
        }
        return longest;
    }

    /// Tells the client when to come back.
    Problem refusal() {
        var worst = Collections.max(keys, Comparator.comparing(key -> origin.charge(key, 0)));
        return ServerProblems.quotaExceeded(worst, origin.charge(worst, 0));
    }
}
