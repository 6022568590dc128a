package io.weirlog.log;

import java.io.IOException;

/// A log's owner did not run a step, because the partition is changing its role. Nothing has failed.
public final class OwnerBusyException extends IOException {
    private static final long serialVersionUID = 1;

    public OwnerBusyException(String message) {
        super(message);
    }
}
