package io.weirlog.server.store;

import java.time.Instant;
import java.util.Optional;

/// The latest of a series of failures, and the time of the first.
public record StoreFailure(String message, Instant since) {
    public static StoreFailure after(Optional<StoreFailure> earlier, Exception latest, Instant now) {
        return new StoreFailure(
                String.valueOf(latest.getMessage()),
                earlier.map(StoreFailure::since).orElse(now));
    }
}
