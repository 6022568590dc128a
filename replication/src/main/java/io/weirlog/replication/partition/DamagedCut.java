package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLog;
import io.weirlog.replication.directory.KeptTails;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares to truncate a closed log at damage that no replica can repair. The batches after the damage may be valid
/// and acknowledged, so they are copied aside first (R13).
record DamagedCut(PartitionContext host, HostServices services, DamagedLog log, Offset from) {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedCut.class);

    /// @param ended is told on the owner's thread whether the log may be truncated
    void keepAside(Consumer<Boolean> ended) {
        try {
            host.runOnDisk(log.repair().directory(), () -> {
                var mayCut = copy();
                host.later(() -> ended.accept(mayCut));
            });
        } catch (RejectedExecutionException e) {
            ended.accept(false);
        }
    }

    private boolean copy() {
        try {
            if (!services.room().mayWrite(log.repair().directory(), log.bytesFrom(from))) {
                throw new IOException("the disk has too little room");
            }
            services.tails().keep(host.assignment().id().topicId(), log, from, KeptTails.Risk.UNSURE);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("{}: its records from offset {} on cannot be kept aside: {}", host.name(), from, e.toString());
            return false;
        }
    }
}
