package io.weirlog.replication;

import io.weirlog.log.OffsetRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives the reports of damage in one replica's log (L3). For any thread.
final class Repairs {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

    private final KeeperHost host;

    Repairs(KeeperHost host) {
        this.host = host;
    }

    /// See [Partitions#damaged].
    void reported(OffsetRange range) {
        LOG.error("{}: the offsets {} are reported as damaged", host.name(), range);
    }
}
