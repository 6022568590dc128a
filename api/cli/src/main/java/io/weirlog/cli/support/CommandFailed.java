package io.weirlog.cli.support;

/// A command failed. The message is the one line that the user sees.
public final class CommandFailed extends Exception {
    private static final long serialVersionUID = 1;

    public CommandFailed(String message) {
        super(message);
    }

    public CommandFailed(String message, Throwable cause) {
        super(message, cause);
    }
}
