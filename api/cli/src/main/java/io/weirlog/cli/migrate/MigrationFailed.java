package io.weirlog.cli.migrate;

/// A topic or a group could not be moved; the message says why. The migration continues with the rest.
final class MigrationFailed extends Exception {
    private static final long serialVersionUID = 1;

    MigrationFailed(String message) {
        super(message);
    }
}
