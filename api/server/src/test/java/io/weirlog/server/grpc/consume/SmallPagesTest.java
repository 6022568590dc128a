package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A page reads about as many bytes of the log as it returns, whatever the size of the batches.
class SmallPagesTest {
    private static final int RECORDS = 8_000;
    private static final int VALUE_BYTES = 100;
    private static final int LOG_BYTES = RECORDS * VALUE_BYTES;

    private final AtomicLong readBytes = new AtomicLong();

    private final class CountedReads extends ForwardingStorage {
        CountedReads() {
            super(new FileStorage());
        }

        @Override
        public ReadableFile openForRead(Path path) throws IOException {
            var file = super.openForRead(path);
            return (ReadableFile) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReadableFile.class}, (_, method, arguments) -> {
                        if (arguments != null && arguments[arguments.length - 1] instanceof ByteBuffer target) {
                            readBytes.addAndGet(target.remaining());
                        }
                        return method.invoke(file, arguments);
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE,8000", "ZSTD,8000", "NONE,1000"})
    void pagesAndSingleRecordsDoNotReadTheirBatchAgain(Compression codec, int perBatch, @TempDir Path folder)
            throws Exception {
        var config = LogConfig.builder().build();
        try (var led =
                new LedPartition(folder, List.of(LedPartition.SELF), config, new LeaderEpoch(1), new CountedReads())) {
            for (int first = 0; first < RECORDS; first += perBatch) {
                var builder = new RecordBatchBuilder(codec, 128);
                for (int i = first; i < first + perBatch; i++) {
                    builder.append(1, null, value(i), List.of());
                }
                led.append(builder);
            }
            var reader = LedReads.reader(led);

            readBytes.set(0);
            for (int offset = 0; offset < RECORDS; offset += 100) {
                assertEquals(100, fetch(led, reader, at(offset).setMaxRecords(100)));
            }
            assertTrue(readBytes.get() > 0 && readBytes.get() < 3 * LOG_BYTES, readBytes + " bytes for pages");

            // The retries of a queue are scattered, and limited in bytes.
            readBytes.set(0);
            for (int offset = RECORDS - 77; offset >= 0; offset -= 77) {
                assertEquals(1, fetch(led, reader, at(offset).setMaxBytes(VALUE_BYTES + 20)));
            }
            assertTrue(readBytes.get() < 3 * LOG_BYTES, readBytes + " bytes for single records");
        }
    }

    private static FetchPartition.Builder at(int offset) {
        return FetchPartition.newBuilder().setTopic(LedPartition.TOPIC).setOffset(offset);
    }

    /// Checks the records, and returns their number.
    private static int fetch(LedPartition led, PartitionReader reader, FetchPartition.Builder wanted) {
        var request = FetchRequest.newBuilder().addPartitions(wanted).build();
        var fetch = new FetchReader(led.topics, reader, request);
        var page = fetch.read(request.getPartitionsList(), 1 << 20).join().getFirst();
        long offset = wanted.getOffset();
        for (var record : page.partition().getRecords().getRecordsList()) {
            assertEquals(offset, record.getOffset());
            assertEquals(ByteString.copyFrom(value(offset++)), record.getValue());
        }
        assertEquals(offset, page.partition().getNextOffset());
        assertTrue(fetch.mustGoOn(List.of(page)), "a cut page must not wait for min_bytes");
        return page.partition().getRecords().getRecordsCount();
    }

    private static byte[] value(long offset) {
        var value = new byte[VALUE_BYTES];
        new Random(offset).nextBytes(value);
        return value;
    }
}
