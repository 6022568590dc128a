package io.weirlog.server.queue;

import com.google.common.hash.Hashing;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.internal.v1.OfferedRun;
import io.weirlog.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Collects the jobs of one unpacked batch into runs.
final class BatchRuns {
    /// The shortest series of equal keys that is joined. Fewer key hashes take about as much memory as a separate run.
    private static final int ONE_KEY_RECORDS_MIN = 8;

    private final boolean withKeys;
    private final boolean joinsKeys;
    private final LongFunction<OfferedRun.Builder> newRun;
    private final List<OfferedRun> runs = new ArrayList<>();
    private OfferedRun.Builder run = OfferedRun.newBuilder();
    private int count;
    private int bytes;
    private boolean hasOneKey;
    private @Nullable ByteBuffer lastKey;
    private long lastHash = Offer.Run.NO_KEY;
    private int listedRecords;
    private int joinedRecords;

    /// @param newRun begins a run at an offset
    BatchRuns(OfferRecordsRequest request, LongFunction<OfferedRun.Builder> newRun) {
        this.withKeys = request.getWithKeys();
        this.joinsKeys = withKeys && request.getJoinsKeys();
        this.newRun = newRun;
    }

    /// Coordinators store these hashes, so the function must never change.
    static long hash(@Nullable ByteBuffer key) {
        if (key == null) {
            return Offer.Run.NO_KEY;
        }
        long hash = Hashing.murmur3_128().hashBytes(key.duplicate()).asLong();
        return hash == Offer.Run.NO_KEY ? 1 : hash;
    }

    /// Returns how much the collected jobs count against a demand's record limit.
    int weight() {
        return listedRecords + joinedRecords / Demand.JOINED_RECORDS_PER_RECORD;
    }

    /// Adds the reader's current record.
    ///
    /// @param compacted the offsets since the previous job that the log lacks
    void add(RecordReader reader, long compacted) {
        boolean repeatsKey = !withKeys || hasLastKey(reader);
        if (count == 0 || run.getStartOffset() + count != reader.offset() || (isJoined() && !repeatsKey)) {
            endRun();
            run = newRun.apply(reader.offset()).setCompactedBefore(compacted);
        }
        if (!repeatsKey) {
            lastKey = reader.key();
            lastHash = hash(lastKey);
        }
        hasOneKey = count == 0 || (hasOneKey && repeatsKey);
        if (isJoined()) {
            joinedRecords++;
        } else {
            listedRecords++;
            if (withKeys) {
                run.addKeyHashes(lastHash);
            }
        }
        count++;
        bytes += reader.recordBytes();
    }

    List<OfferedRun> finish() {
        endRun();
        return runs;
    }

    /// Returns whether the record repeats the previous key. It compares in place from the end, where keys often differ.
    private boolean hasLastKey(RecordReader reader) {
        if (lastKey == null || !reader.hasKey()) {
            return lastKey == null && !reader.hasKey();
        }
        boolean same = lastKey.limit() == reader.keyBytes();
        for (int i = lastKey.limit() - 1; same && i >= 0; i--) {
            same = lastKey.get(i) == reader.unpacked().get(reader.keyPosition() + i);
        }
        return same;
    }

    private boolean isJoined() {
        return joinsKeys && hasOneKey && count >= ONE_KEY_RECORDS_MIN;
    }

    private void endRun() {
        if (isJoined()) {
            run.clearKeyHashes().addKeyHashes(lastHash);
        }
        if (count > 0) {
            runs.add(run.setCount(count).setSizeBytes(bytes).build());
        }
        count = 0;
        bytes = 0;
    }
}
