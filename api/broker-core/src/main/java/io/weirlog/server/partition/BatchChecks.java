package io.weirlog.server.partition;

import io.weirlog.log.BatchCheckResult;
import io.weirlog.log.BatchLimits;
import io.weirlog.log.BatchValidator;
import io.weirlog.log.TimestampBounds;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/// Checks batches that clients have encoded. A compressed one is unpacked for that, perhaps to a thousand times its
/// size, and takes request memory meanwhile. Thread-safe.
///
/// The decompressed size is not known in advance. So the check first reserves enough for a typical batch, and retries
/// with more if the batch is larger.
final class BatchChecks {
    private static final int RATIO = 8;
    private static final int UNPACKED_BYTES_MIN = 1 << 20;
    /// The number of network threads bounds the heap of checks up to this size.
    private static final int UNCOUNTED_BYTES_MAX = 8 << 20;

    private final RequestMemory memory;
    private final WorkMemory work;
    /// One batch at a time may be decompressed without a reservation, because it may need more than all request memory.
    private final AtomicBoolean exempt = new AtomicBoolean();

    /// The policy when there is too little memory to decompress a batch.
    enum Shortage {
        REFUSE,
        /// Exceed the limit by the size of a typical batch. A batch that needs more may still be refused.
        EXCEED
    }

    BatchChecks(HeapAccount account, RequestMemory memory) {
        this.work = account.work();
        this.memory = memory;
    }

    /// @param peer the client that is charged for the memory
    /// @param schemas receives the records. An attempt that finds the batch too large has added none
    /// @return empty if there is not enough memory for now
    Optional<BatchCheckResult> check(
            Optional<ClientIdentity> peer,
            ByteBuffer batch,
            BatchLimits limits,
            TimestampBounds bounds,
            Shortage shortage,
            Optional<NamedSchemas> schemas) {
        Optional<Consumer<RecordReader>> observer = schemas.map(named -> named::add);
        if (!isCompressed(batch)) {
            return Optional.of(BatchValidator.validate(batch, limits, bounds, observer));
        }
        Function<BatchLimits, BatchCheckResult> validator =
                within -> BatchValidator.validate(batch, within, bounds, observer);
        var usualBytes = Math.max(UNPACKED_BYTES_MIN, (long) batch.remaining() * RATIO);
        var exceedingMax = shortage == Shortage.EXCEED ? usualBytes : 0;
        // A buffer needs twice its size while it grows.
        long fitting = Math.max(UNPACKED_BYTES_MIN, work.requestBytesMax() / 2);
        for (var bytes = usualBytes; bytes < Math.min(fitting, limits.decompressedBytesMax()); bytes *= RATIO) {
            var verdict = unpack(peer, validator, limits.unpackedTo((int) bytes), exceedingMax);
            if (verdict.isEmpty() || !isTooLarge(verdict.get())) {
                return verdict;
            }
        }
        return fitting < limits.decompressedBytesMax()
                ? unpack(peer, validator, limits.unpackedTo((int) fitting), exceedingMax)
                        .filter(verdict -> !isTooLarge(verdict))
                : unpack(peer, validator, limits, exceedingMax);
    }

    private static boolean isCompressed(ByteBuffer batch) {
        return batch.remaining() >= BatchFormat.HEADER_BYTES
                && RecordBatch.of(batch).compressionId() != Compression.NONE.id();
    }

    private static boolean isTooLarge(BatchCheckResult verdict) {
        return verdict instanceof BatchCheckResult.Invalid invalid
                && invalid.reason() == BatchCheckResult.Reason.DECOMPRESSED_TOO_LARGE;
    }

    /// @param exceedingMax the largest reservation that may exceed the memory limit, in bytes
    private Optional<BatchCheckResult> unpack(
            Optional<ClientIdentity> peer,
            Function<BatchLimits, BatchCheckResult> validator,
            BatchLimits limits,
            long exceedingMax) {
        long bytes = limits.decompressedBytesMax();
        long uncountedMax = work.isTight() ? UNPACKED_BYTES_MIN : UNCOUNTED_BYTES_MAX;
        // The caller is a network thread, which must not wait.
        long heapBytes = bytes <= Math.max(exceedingMax, uncountedMax) ? 0 : 2 * bytes;
        if (takeRoom(peer, bytes, bytes <= exceedingMax)) {
            try {
                return work.run(heapBytes, Duration.ZERO, () -> validator.apply(limits));
            } finally {
                memory.release(peer, bytes);
            }
        }
        if (!exempt.compareAndSet(false, true)) {
            return Optional.empty();
        }
        try {
            return work.run(heapBytes, Duration.ZERO, () -> validator.apply(limits));
        } finally {
            exempt.set(false);
        }
    }

    private boolean takeRoom(Optional<ClientIdentity> peer, long bytes, boolean mayExceed) {
        if (mayExceed) {
            memory.take(peer, bytes);
            return true;
        }
        return memory.tryAcquire(peer, bytes) == RequestMemory.Room.TAKEN;
    }
}
