package io.weirlog.client;

import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.WorkRange;
import io.weirlog.v1.WorkResponse;
import io.weirlog.wire.Framed;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Decodes the jobs of a `Work` response, which arrive singly or as ranges of records.
final class JobMessages {
    private JobMessages() {}

    /// Returns copies, which outlive the response.
    static List<Job> jobs(String queue, Framed<WorkResponse> response) throws MalformedBatchException {
        var jobs = new ArrayList<Job>();
        response.message().getJobs().getJobsList().forEach(job -> jobs.add(new Job(queue, job)));
        for (var i = 0; i < response.message().getRangesCount(); i++) {
            var bytes = response.payloads().get(i) instanceof ReceivedPayload received
                    ? received.buffer()
                    : ByteBuffer.allocate(0);
            add(queue, response.message().getRanges(i), bytes, jobs);
        }
        return jobs;
    }

    private static void add(String queue, WorkRange range, ByteBuffer bytes, List<Job> jobs)
            throws MalformedBatchException {
        var partition = new PartitionRef(range.getTopic(), range.getPartition());
        var receipts = range.getReceipts();
        var batches = new CheckedBatches(bytes, range.getBaseOffset(), Long.MAX_VALUE);
        var index = 0;
        while (index < receipts.getCount()) {
            if (!batches.hasNext()) {
                throw new MalformedBatchException("the batches lack offset " + (range.getBaseOffset() + index));
            }
            var reader = RecordReader.open(batches.next(), bytes.remaining());
            while (index < receipts.getCount() && reader.next()) {
                if (reader.offset() == range.getBaseOffset() + index) {
                    var record = new ConsumerRecord(
                            partition,
                            reader.offset(),
                            reader.timestampMillis(),
                            reader.keyCopy(),
                            reader.valueCopy(),
                            reader.headers());
                    var receipt = new JobReceipt(receipts.getFirst(), index++);
                    jobs.add(new Job(queue, receipt, range.getAttempt(), false, record, reader.recordBytes()));
                }
            }
        }
    }
}
