package io.weirlog.metadata.codec;

import java.io.IOException;

/// A record cannot be decoded, because it is corrupt or was written by a newer version.
public final class MalformedRecordException extends IOException {
    private static final long serialVersionUID = 1;

    public MalformedRecordException(String message) {
        super(message);
    }

    public MalformedRecordException(String message, Throwable cause) {
        super(message, cause);
    }
}
