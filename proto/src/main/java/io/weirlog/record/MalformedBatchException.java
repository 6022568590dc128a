package io.weirlog.record;

/// The bytes are not a valid record batch. The message gives the reason.
public class MalformedBatchException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedBatchException(String message) {
        super(message);
    }

    public MalformedBatchException(String message, Throwable cause) {
        super(message, cause);
    }
}
