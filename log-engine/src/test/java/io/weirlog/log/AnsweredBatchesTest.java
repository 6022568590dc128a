package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AnsweredBatchesTest {
    @AutoClose
    private final PartitionLog log = CrashRun.open(
            CrashRun.newDisk(1), LogConfig.builder().indexIntervalBytes(200).build());

    AnsweredBatchesTest() throws IOException {
        log.beginEpoch(TestLogs.EPOCH);
    }

    private void append(long producer, int epoch, int sequence) throws IOException {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(producer, (short) epoch, sequence);
        builder.append(TestLogs.NOW, null, new byte[1], List.of());
        log.append(List.of(builder.build()), TestLogs.EPOCH, TestLogs.NOW);
    }

    @Test
    void onlyASixthBatchOfOneProducerShowsAnAnswer() throws IOException {
        var random = new Random(1);
        var writers = new ArrayList<Long>();
        for (var i = 0; i < 60; i++) {
            long producer = random.nextInt(4);
            append(producer, 0, Collections.frequency(writers, producer));
            writers.add(producer);
            if (random.nextInt(9) == 0) {
                log.roll();
            }
            for (var from = 0; from <= writers.size(); from++) {
                var end = writers.subList(from, writers.size());
                assertEquals(
                        end.stream().anyMatch(writer -> Collections.frequency(end, writer) > 5),
                        AnsweredBatches.existFrom(log, new Offset(from)),
                        end::toString);
            }
        }
    }

    @Test
    void aProducerThatGaveUpBeginsAnotherWindowInItsNextEpoch() throws IOException {
        for (var i = 0; i < 10; i++) {
            append(7, i / 5, i % 5);
        }
        assertFalse(AnsweredBatches.existFrom(log, Offset.ZERO));
    }

    @Test
    void batchesWithoutAProducerCountOnlyBeyondTheLimitOfTheSearch() throws IOException {
        for (var i = 0; i <= SequenceSearch.HEADERS_MAX; i++) {
            log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
        }
        assertFalse(AnsweredBatches.existFrom(log, new Offset(1)));
        assertTrue(AnsweredBatches.existFrom(log, Offset.ZERO));
    }
}
