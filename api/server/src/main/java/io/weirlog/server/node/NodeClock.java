package io.weirlog.server.node;

import io.weirlog.log.RetentionClock;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.execution.ReplicationClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A broker's clock. It stores the time that retention trusts, so that a jump across a restart is noticed too.
final class NodeClock implements ReplicationClock {
    private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);

    /// This file has one line with the time in epoch milliseconds.
    static final String FILE = "retention-time";

    private final Storage storage = new FileStorage();
    private final ReplicationClock machine;
    private final Path file;
    private final RetentionClock retention;
    private final Executor writer;
    private final AtomicBoolean storing = new AtomicBoolean();

    /// The expected wall time minus the monotonic time, as of the last retention check.
    private volatile long expectedOffsetMillis;

    private boolean behind;
    private boolean storeFails;

    /// @param home the node's own folder
    /// @param writer stores the time, so that retention on other disks goes on while this one hangs
    NodeClock(ReplicationClock machine, Path home, Executor writer) {
        this.writer = writer;
        this.machine = machine;
        this.file = home.resolve(FILE);
        this.retention = new RetentionClock(stored(), monotonicMillis());
        this.expectedOffsetMillis = retention.latestMillis().orElse(machine.wallMillis()) - monotonicMillis();
    }

    private OptionalLong stored() {
        try {
            return SmallFiles.readLines(storage, file).orElse(List.of()).stream()
                    .filter(line -> line.matches("\\d{1,15}"))
                    .mapToLong(Long::parseLong)
                    .findFirst();
        } catch (IOException e) {
            LOG.warn("{} cannot be read, so retention trusts the clock: {}", file, e.toString());
            return OptionalLong.empty();
        }
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(machine.nanoTime());
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long wallMillis() {
        return machine.wallMillis();
    }

    @Override
    public long retentionMillis() {
        var wallMillis = machine.wallMillis();
        var trustedMillis = retention.trustedNow(wallMillis, monotonicMillis());
        if (trustedMillis < wallMillis && !behind) {
            LOG.warn(
                    "the clock has jumped to {}, or the node was stopped for long: retention uses {} and catches up"
                            + " by an hour a minute",
                    Instant.ofEpochMilli(wallMillis),
                    Instant.ofEpochMilli(trustedMillis));
        }
        behind = trustedMillis < wallMillis;
        expectedOffsetMillis = retention.latestMillis().orElseThrow() - monotonicMillis();
        if (storing.compareAndSet(false, true)) {
            var latestMillis = retention.latestMillis().orElseThrow();
            writer.execute(() -> store(latestMillis));
        }
        return trustedMillis;
    }

    @Override
    public long trustedMillis() {
        return Math.min(machine.wallMillis(), expectedOffsetMillis + monotonicMillis());
    }

    /// Stores the time. A failure is only logged, because retention must keep running to free a full disk.
    private void store(long millis) {
        try {
            SmallFiles.replace(storage, file, millis + "\n");
            storeFails = false;
        } catch (IOException e) {
            if (!storeFails) {
                LOG.warn("{} cannot be written: {}", file, e.toString());
            }
            storeFails = true;
        } finally {
            storing.set(false);
        }
    }
}
