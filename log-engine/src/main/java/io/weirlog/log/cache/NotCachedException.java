package io.weirlog.log.cache;

import java.io.IOException;

/// The answer needs a download, which has started. The caller repeats its call afterwards.
public final class NotCachedException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient Download download;

    NotCachedException(Download download) {
        super("the records are being downloaded from the archive");
        this.download = download;
    }

    public Download download() {
        return download;
    }

    /// Skips the stack trace: a miss is normal, and one fetch may have thousands.
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
