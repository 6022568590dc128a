package io.weirlog.server.grpc.consume;

import io.weirlog.common.Offset;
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
/// @param readTo the local replica has more records once its high watermark or last stable offset passes this offset
/// @param download the archive download that the read waits for, if any
public record FetchedEntry(FetchedPartition partition, Payload batches, Offset readTo, Optional<Download> download)
        implements DelayedFetch.Result {
    FetchedEntry(FetchedPartition partition, Payload batches) {
        this(partition, batches, new Offset(partition.getHighWatermark()), Optional.empty());
    }

    long sizeBytes() {
        long records = partition.hasRecords() ? partition.getRecords().getSerializedSize() : 0;
        return records + batches.length();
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
