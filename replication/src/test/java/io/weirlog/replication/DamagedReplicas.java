package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;

/// Three replicas with equal segments, in which tests flip bits.
abstract class DamagedReplicas extends ThreeBrokers {
    /// Three batches of two records in each segment.
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(900).build();

    static final int END = 16;
    static final long OLD = 0;
    static final long ACTIVE = 12;

    int batchBytes;

    void write() throws Exception {
        write(CONFIG);
    }

    void write(LogConfig config) throws Exception {
        lagMax = Duration.ofSeconds(30);
        start(config, 1);
        for (var i = 0; i < END / 2; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, END);
        batchBytes = segment(ONE).length / 3;
    }

    Path file(BrokerId broker, long baseOffset) {
        return folder.resolve(broker + "/orders-0/%020d.log".formatted(baseOffset));
    }

    void flip(BrokerId broker, long baseOffset, int batch, int at) throws IOException {
        try (var file = new RandomAccessFile(file(broker, baseOffset).toFile(), "rw")) {
            file.seek((long) batch * batchBytes + at);
            var flipped = file.read() ^ 1;
            file.seek((long) batch * batchBytes + at);
            file.write(flipped);
        }
    }

    void report(BrokerId broker, long offset) {
        broker(broker).repairs().damaged(ID, OffsetRange.at(new Offset(offset)));
    }

    void awaitRepaired(BrokerId broker, int segments) {
        await(() -> broker(broker).replicationStats().repairedSegments() == segments
                && broker(broker).repairs().damage(ID).isEmpty());
    }
}
