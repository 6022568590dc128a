package io.weirlog.cli.migrate;

/// A topic or a group could not be moved; the message says why. The others go on.
final class MigrationFailed extends Exception {
    private static final long serialVersionUID = 1;

    MigrationFailed(String message) {
        super(message);
    }
}
