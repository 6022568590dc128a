package io.weirlog.cli.support;

/// A command could not do what it was asked; the message is the one line that its caller is shown.
public final class CommandFailed extends Exception {
    private static final long serialVersionUID = 1;

    public CommandFailed(String message) {
        super(message);
    }

    public CommandFailed(String message, Throwable cause) {
        super(message, cause);
    }
}
