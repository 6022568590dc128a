package io.weirlog.mirror.core;

import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.OptionalLong;

/// The latest of a series of failures.
///
/// Only failures that waiting does not mend count as refusals. One of them before an outage must not stop a topic,
/// because the checkpoints would then go on without it (Y3).
///
/// @param firstMillis the time of the first refusal
/// @param lastedMillis the time from then to the latest one
record Refusal(String message, OptionalLong firstMillis, long lastedMillis) {
    static Refusal after(Optional<Refusal> former, String what, Problem problem, Time now) {
        var message = what + ": " + problem.getMessage();
        var series = former.orElse(new Refusal(message, OptionalLong.empty(), 0));
        if (RestoreProblems.isTransient(problem)) {
            return new Refusal(message, series.firstMillis, series.lastedMillis);
        }
        long firstMillis = series.firstMillis.orElse(now.millis());
        return new Refusal(message, OptionalLong.of(firstMillis), now.millis() - firstMillis);
    }

    boolean hasLasted(long millis) {
        return lastedMillis >= millis;
    }
}
