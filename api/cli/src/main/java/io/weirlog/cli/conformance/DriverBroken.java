package io.weirlog.cli.conformance;

/// A driver hung, violated the protocol or exited, and can no longer be used.
final class DriverBroken extends Exception {
    private static final long serialVersionUID = 1;

    DriverBroken(String message) {
        super(message);
    }
}
