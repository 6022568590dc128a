package io.weirlog.server.grpc.consume;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.cache.Download;
import io.weirlog.server.partition.DelayedFetch;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a fetch found in one partition.
///
/// @param batches the encoded batches, if the client asked for that form; owned by the entry
/// @param readTo empty unless a local replica was read
/// @param download the archive download that the read waits for, if any
/// @param cutBytes the stored bytes that were read, if the entry has reached `max_records` or `max_bytes`; otherwise 0
public record FetchedEntry(
        FetchedPartition partition, Payload batches, Optional<End> readTo, Optional<Download> download, int cutBytes)
        implements DelayedFetch.Result {
    /// The replica has more records once its high watermark or last stable offset passes this offset.
    record End(TopicPartition id, Offset offset) {}

    FetchedEntry(FetchedPartition partition, Payload batches) {
        this(partition, batches, Optional.empty(), Optional.empty(), 0);
    }

    long sizeBytes() {
        long records = partition.hasRecords() ? partition.getRecords().getSerializedSize() : 0;
        return records + batches.length();
    }

    /// Returns the part of the fetch's limit that this entry uses up. Records that were read and left out count too, or
    /// one fetch could read a megabyte from each of a thousand partitions.
    long spentBytes() {
        return Math.max(sizeBytes(), cutBytes);
    }

    boolean goesElsewhere() {
        return partition.hasProblem() && Routes.goesElsewhere(partition.getProblem());
    }

    static Framed<FetchResponse> response(List<FetchedEntry> entries) {
        var response = FetchResponse.newBuilder();
        List<Payload> payloads = new ArrayList<>(entries.size());
        for (var entry : entries) {
            response.addPartitions(entry.partition);
            payloads.add(entry.batches);
        }
        return new Framed<>(response.build(), payloads);
    }

    @Override
    public void close() {
        batches.close();
    }
}
