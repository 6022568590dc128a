package io.weirlog.cli.conformance;

/// A driver reported that its client does not support a command.
final class UnsupportedByDriver extends Exception {
    private static final long serialVersionUID = 1;

    UnsupportedByDriver(String message) {
        super(message);
    }
}
