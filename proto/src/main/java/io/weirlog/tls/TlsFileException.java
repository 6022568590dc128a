package io.weirlog.tls;

/// A certificate or key file is unusable. The message names the file and says what to do.
public final class TlsFileException extends Exception {
    private static final long serialVersionUID = 1;

    TlsFileException(String message, Throwable cause) {
        super(message, cause);
    }

    public TlsFileException(String message) {
        super(message);
    }
}
