package io.weirlog.simulation;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// L3: after disk faults every replica of every topic becomes sound again.
record SoundnessCheck(ClusterSim cluster) implements Activity {
    private static final int BUFFER_BYTES = 8 << 10;

    private List<SimReplica> replicas() {
        return SimReplica.all(cluster).stream()
                .filter(replica -> !cluster.isLeftWithoutReplicas(replica.image()))
                .toList();
    }

    /// Names a replica that still has a damaged batch.
    @Override
    public Optional<String> unrest() {
        return replicas().stream()
                .flatMap(replica -> cluster.rot.flips.leftIn(replica).stream()
                        .map(stored -> "L3: " + replica + " has not repaired " + stored.batch()))
                .findFirst();
    }

    /// Validates all batches and indexes, also those that no fault has touched.
    @Override
    public void check() {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (var replica : replicas()) {
            var log = replica.log();
            ClusterOracle.check(log.isPresent(), "L3: %s is out of service", replica);
            try {
                scrub(replica, log.orElseThrow(), buffer);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void scrub(SimReplica replica, PartitionLog log, ByteBuffer buffer) throws IOException {
        var scrub = log.scrub(Offset.ZERO, log.logEndOffset());
        while (!scrub.isDone()) {
            var finding = scrub.step(buffer).finding();
            ClusterOracle.check(finding.isEmpty(), "L3: %s is not sound: %s", replica, finding);
        }
    }
}
