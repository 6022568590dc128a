package io.weirlog.server.node;

import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.node.directory.BrokerDirectory;
import io.weirlog.server.recovery.BrokerRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a broker is about to follow the metadata of its own quorum. Another quorum does not know the broker, and
/// would make all its partitions strays (M3).
///
/// @param directories the ids of the broker's usable data directories
/// @param stopping reaches 0 when the node stops, which ends the wait
record QuorumIdentityCheck(
        NodeConfig config,
        MetadataFeed feed,
        BrokerRecovery recovery,
        List<UUID> directories,
        CountDownLatch stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumIdentityCheck.class);
    private static final Pattern PARTITION = Pattern.compile("[a-zA-Z0-9._-]{1,249}-[0-9]+");
    /// A controller that has just started may not have all of the metadata yet.
    private static final Duration COMPLETE_MAX = Duration.ofSeconds(10);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    private static final long LOOK_MILLIS = 50;

    /// Returns once the metadata know this broker or have lost its registration, at once if it has no partitions.
    void await() throws NodeStartException, InterruptedException {
        var partition = anyPartition(config);
        if (partition.isEmpty()) {
            return;
        }
        long begunNanos = System.nanoTime();
        long reportedNanos = begunNanos;
        while (!isKnown() && !wentBack(false)) {
            long now = System.nanoTime();
            if (feed.image().index() == 0) {
                begunNanos = now;
                if (now - reportedNanos >= REPORT_INTERVAL.toNanos()) {
                    reportedNanos = now;
                    LOG.warn("waiting for the metadata from the controllers");
                }
            } else if (now - begunNanos >= COMPLETE_MAX.toNanos()) {
                if (wentBack(true)) {
                    return;
                }
                throw new NodeStartException(
                        "the metadata has no broker " + config.nodeId()
                                + (feed.image().broker(config.nodeId()).isPresent()
                                        ? " with these data directories"
                                        : "")
                                + ", but it has partitions (" + partition.get()
                                + "): they belong to another quorum, or the broker was unregistered. Check"
                                + " controller.quorum; if it was unregistered, move its partitions away with `weirlog disk set-aside`");
            }
            if (stopping.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new NodeStartException("the node stops");
            }
        }
    }

    /// Whether the metadata list this broker. The id alone is not enough: another quorum may have a broker with the
    /// same id, and registering would displace that broker and start a recovery there.
    private boolean isKnown() {
        var image = feed.image();
        return image.broker(config.nodeId())
                .filter(known -> recovery.unknownPosition(image).isEmpty()
                        || !Collections.disjoint(known.directories(), directories))
                .isPresent();
    }

    /// Whether this broker has followed a lost history of the same quorum.
    ///
    /// @param isComplete whether the feed has had the time to catch up
    private boolean wentBack(boolean isComplete) {
        var image = feed.image();
        return recovery.unknownPosition(image)
                .filter(seen -> seen.origin() == image.history().origin())
                .filter(seen -> isComplete || image.relationTo(seen) == MetadataLineage.Relation.DIVERGED)
                .isPresent();
    }

    /// Returns any partition directory of this node. Unreadable data directories are offline and are skipped.
    static Optional<Path> anyPartition(NodeConfig config) {
        for (var root : config.logs().directories()) {
            var partitions = BrokerDirectory.partitionsIn(root);
            if (Files.isDirectory(partitions)) {
                try (var content = Files.list(partitions)) {
                    var found = content.filter(path -> PARTITION
                                    .matcher(String.valueOf(path.getFileName()))
                                    .matches())
                            .findFirst();
                    if (found.isPresent()) {
                        return found;
                    }
                } catch (IOException e) {
                    LOG.warn("cannot read {}", partitions, e);
                }
            }
        }
        return Optional.empty();
    }
}
