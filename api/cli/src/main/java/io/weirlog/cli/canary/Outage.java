package io.weirlog.cli.canary;

import io.weirlog.cli.canary.Failure.Cause;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.Optional;

/// A check that was denied, or has not succeeded in time.
///
/// @param error the check's last error
record Outage(Availability check, Optional<Failure> error) {
    /// Names the cause. A deleted topic or a missing broker explains the outages of all checks.
    ///
    /// @param lookUpError the error of the latest look-up of the topic
    /// @param where follows the check's name
    Failure diagnose(Optional<Failure> lookUpError, String where, Duration outageMax) {
        return lookUpError
                .filter(failure -> failure.cause() == Cause.LOST)
                .or(() -> error.filter(Failure::isDenial))
                .or(() -> lookUpError.filter(failure -> failure.cause() != Cause.UNAVAILABLE))
                .orElseGet(() -> new Failure(
                        Cause.UNAVAILABLE,
                        check.name() + where + " did not work for " + Units.showDuration(outageMax)
                                + error.map(last -> ": " + last.detail()).orElse("")));
    }
}
