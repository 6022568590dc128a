package io.weirlog.server.delay;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.log.OffsetRange;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordReader;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a partition of `__delayed` that this broker leads. Failures are [UncheckedIOException]s.
public final class LocalStepLog implements StepLog {
    private static final int PAGE_BYTES = 256 << 10;

    private final ReplicaManager partitions;
    private final PartitionReads reads;
    private final TopicPartition id;
    private final LeaderEpoch epoch;

    public LocalStepLog(ReplicaManager partitions, TopicPartition id, LeaderEpoch epoch) {
        this.partitions = partitions;
        this.reads = new PartitionReads(partitions);
        this.id = id;
        this.epoch = epoch;
    }

    private PartitionView.Leading view() {
        if (partitions.view(id).orElse(null) instanceof PartitionView.Leading view
                && view.epoch().equals(epoch)) {
            return view;
        }
        throw new UncheckedIOException(new IOException("the partition does not lead in epoch " + epoch));
    }

    @Override
    public int leaderEpoch() {
        return epoch.value();
    }

    @Override
    public long startOffset() {
        return view().log().logStartOffset().value();
    }

    @Override
    public long stableOffset() {
        var view = view();
        return view.log().lastStableOffset(view.highWatermark()).value();
    }

    @Override
    public long endOffset() {
        return view().log().logEndOffset().value();
    }

    @Override
    public StepLog.Page read(long from) {
        var read = new PartitionRead(id, from, Optional.empty(), PAGE_BYTES, IsolationLevel.READ_COMMITTED, false);
        try {
            return switch (reads.readNow(read).outcome()) {
                case PartitionReadResult.Data data -> page(data, from);
                case PartitionReadResult.Refused(var refusal) ->
                    throw new IOException("offset " + from + " cannot be read: " + refusal);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StepLog.Page page(PartitionReadResult.Data data, long from) throws IOException {
        var range = new OffsetRange(data.slice().baseOffset(), data.slice().nextOffset());
        try (var slice = data.slice()) {
            long next = slice.nextOffset().value();
            if (next <= from || !data.leaderEpoch().equals(epoch)) {
                throw new IOException("offset " + from + " cannot be read in epoch " + epoch);
            }
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            var batches = new CheckedBatches(bytes.flip(), from, next);
            return new StepLog.Page(entries(batches, AbortedBatches.ofLog(data.aborted()), from), next);
        } catch (MalformedBatchException e) {
            partitions.repairs().damaged(id, range);
            throw new IOException("the offsets " + range + " are damaged", e);
        }
    }

    private List<StepLog.Entry> entries(CheckedBatches batches, AbortedBatches aborted, long from)
            throws MalformedBatchException, IOException {
        List<StepLog.Entry> entries = new ArrayList<>();
        while (batches.hasNext()) {
            var batch = batches.next();
            if (batch.isControl() || aborted.has(batch)) {
                continue;
            }
            var reader = RecordReader.open(batch, DelayedTopic.BATCH_BYTES_MAX);
            while (reader.next()) {
                if (reader.offset() >= from) {
                    entries.add(DelayCodec.decode(id, reader.offset(), reader.timestampMillis(), reader.value()));
                }
            }
        }
        return entries;
    }
}
