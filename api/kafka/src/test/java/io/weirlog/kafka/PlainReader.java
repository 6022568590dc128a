package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/// Reads partition 0 as the simplest clients do: it moves only with a record, and fails at two empty batches in a row.
final class PlainReader {
    static final int VERSION = 10;

    private static final int WAIT_MILLIS = 300;

    private PlainReader() {}

    /// Returns the offsets of the records of each answer, up to the first answer that has no new one.
    static List<List<Long>> read(Wire client, String topic, long from) throws IOException {
        var answers = new ArrayList<List<Long>>();
        for (long position = from; ; position = answers.getLast().getLast() + 1) {
            var request = Samples.fetch(topic, position).setMinBytes(1).setMaxWaitMs(WAIT_MILLIS);
            var found = offsets(batches(client, VERSION, request), position);
            if (found.isEmpty()) {
                return answers;
            }
            answers.add(found);
        }
    }

    static List<RecordBatch> batches(Wire client, int version, FetchRequestData request) throws IOException {
        var answer = Samples.fetched(client, version, request);
        assertEquals(Errors.NONE, Errors.forCode(answer.errorCode()));
        var batches = new ArrayList<RecordBatch>();
        FetchResponse.recordsOrFail(answer).batches().forEach(batches::add);
        batches.forEach(RecordBatch::ensureValid);
        return batches;
    }

    static List<Long> offsets(List<RecordBatch> batches, long from) {
        var offsets = new ArrayList<Long>();
        var followsEmpty = false;
        for (var batch : batches) {
            var isEmpty = !batch.iterator().hasNext();
            assertFalse(followsEmpty && isEmpty, "a second empty batch at " + batch.baseOffset());
            followsEmpty = isEmpty;
            batch.forEach(record -> offsets.add(record.offset()));
        }
        return offsets.stream().filter(offset -> offset >= from).toList();
    }
}
