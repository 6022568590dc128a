package io.weirlog.mirror.core;

import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.OptionalLong;

/// The latest of a series of failures.
///
/// @param refusedMillis since when the failures have been of a kind that waiting does not mend
record Refusal(String message, OptionalLong refusedMillis) {
    static Refusal after(Optional<Refusal> former, String what, Problem problem, Time now) {
        var since = former.map(Refusal::refusedMillis).orElse(OptionalLong.empty());
        return new Refusal(
                what + ": " + problem.getMessage(),
                since.isPresent() || RestoreProblems.isTransient(problem) ? since : OptionalLong.of(now.millis()));
    }

    boolean hasLasted(long millis, Time now) {
        return refusedMillis.isPresent() && now.millis() - refusedMillis.getAsLong() >= millis;
    }
}
