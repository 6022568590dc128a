package io.weirlog.log.storage;

/// A read within [CachedReads#only] would have to wait for the disk. The caller repeats it on a thread that may wait.
///
/// It is unchecked, because the log takes an `IOException` for damage.
public final class ColdReadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ColdReadException() {
        super("the bytes are not in the page cache", null, false, false);
    }
}
