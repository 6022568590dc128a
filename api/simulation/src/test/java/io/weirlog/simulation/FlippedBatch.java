package io.weirlog.simulation;

import io.weirlog.log.OffsetRange;
import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;

/// A stored batch in which a bit has flipped. It is recognised by its bytes, because truncations, crashes and older
/// copies move it between files and disks.
record FlippedBatch(SimReplica replica, ByteBuffer sound, ByteBuffer damaged) {
    static FlippedBatch of(SimReplica replica, ByteBuffer sound, int bit) {
        var damaged = ByteBuffer.allocate(sound.limit()).put(0, sound, 0, sound.limit());
        damaged.put(bit / Byte.SIZE, (byte) (damaged.get(bit / Byte.SIZE) ^ (1 << bit % Byte.SIZE)));
        return new FlippedBatch(replica, sound, damaged);
    }

    RecordBatch batch() {
        return RecordBatch.at(sound, 0);
    }

    OffsetRange offsets() {
        return OffsetRange.of(batch().baseOffset(), batch().nextOffset());
    }

    boolean isAt(ByteBuffer segment, int position) {
        return segment.limit() - position >= damaged.limit()
                && segment.getLong(position + Long.BYTES) == damaged.getLong(Long.BYTES)
                && segment.slice(position, damaged.limit()).equals(damaged);
    }

    /// The wrong bit, counted from the start of the batch.
    int bit() {
        var at = sound.mismatch(damaged);
        return at * Byte.SIZE + Integer.numberOfTrailingZeros(sound.get(at) ^ damaged.get(at));
    }
}
