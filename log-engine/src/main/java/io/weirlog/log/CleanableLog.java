package io.weirlog.log;

import io.weirlog.common.Offset;
import java.util.Optional;

/// The interface through which [LogCleaner] uses a log.
public interface CleanableLog extends OwnerThread {
    /// Returns the name used in messages.
    String name();

    PartitionLog log();

    /// Returns an offset below which nothing is ever truncated: at most the high watermark and the last stable offset
    /// (C2). Empty while it is unknown.
    Optional<Offset> cleanPointMax();
}
