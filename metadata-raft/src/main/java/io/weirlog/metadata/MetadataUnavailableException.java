package io.weirlog.metadata;

import org.jspecify.annotations.Nullable;

/// The metadata quorum did not answer within the deadline, or cannot be reached.
public final class MetadataUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean outcomeKnownNotApplied;
    private final boolean outage;

    public MetadataUnavailableException(String message, boolean outcomeKnownNotApplied, @Nullable Throwable cause) {
        this(message, outcomeKnownNotApplied, false, cause);
    }

    private MetadataUnavailableException(
            String message, boolean outcomeKnownNotApplied, boolean outage, @Nullable Throwable cause) {
        super(message, cause);
        this.outcomeKnownNotApplied = outcomeKnownNotApplied;
        this.outage = outage;
    }

    /// Creates an exception for a cluster that has had no active controller for so long that callers should not wait.
    public static MetadataUnavailableException outage(String message, boolean outcomeKnownNotApplied) {
        return new MetadataUnavailableException(message, outcomeKnownNotApplied, true, null);
    }

    /// Whether the command certainly has not been and will not be applied. Otherwise it may have been or may
    /// still be.
    public boolean outcomeKnownNotApplied() {
        return outcomeKnownNotApplied;
    }

    /// Whether the controllers have been unavailable for a while, rather than busy or electing a new leader.
    public boolean isOutage() {
        return outage;
    }
}
