package io.weirlog.coordinator.transaction;

/// A promise was broken.
final class SimViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    SimViolation(String message) {
        super(message);
    }
}
