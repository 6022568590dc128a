package io.weirlog.log;

import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import io.weirlog.memory.WorkMemory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Decides how much of a node's [HeapAccount] its logs may take (ADR 118). Thread-safe, and takes no lock.
///
/// The thresholds are in steps of 1/128 of the account's room. Producers can be forgotten, and connections end
/// with the process, so neither counts against logs and segments.
///
/// | Free steps | Event |
/// |---|---|
/// | 2 or less | Idle producers are forgotten, and leaders refuse new producers. |
/// | -2 or less | Leaders also refuse forgotten producers that continue their sequence. |
/// | -3 or less | The largest tables forget producers that they know from a leader or a replay. |
/// | less than -4 | No log opens or grows. In a small heap, leaders' segments stop at -1. |
/// | less than -7 | No follower and no replay lets its table grow. |
public final class LogRoom {
    /// The heap of an open log with its role and its active segment, without producers.
    public static final long LOG_BYTES = 7_000;
    /// The heap of a further segment that a log has found at its opening.
    public static final long FOUND_SEGMENT_BYTES = 500;
    /// A segment that was written keeps more objects.
    static final long WRITTEN_SEGMENT_BYTES = 1_400;
    /// A read opens a completed segment's file, which takes this much more until the log closes it.
    static final long READER_BYTES = 600;
    /// Clients have given up their retries by then, unless their delivery timeout was raised.
    static final long IDLE_MILLIS = 15 * 60_000;

    /// The room of all logs outside a node.
    static final LogRoom UNLIMITED = new LogRoom(HeapAccount.unlimited());

    private static final int STEPS = 128;
    private static final int FILES_RESERVED_MAX = 1024;
    /// The collector and a few requests need this much beside the state, however small the heap is.
    private static final long REST_BYTES_MIN = 19 << 20;

    private final Ledger heap;
    private final Ledger files;
    private final WorkMemory work;
    private final long step;
    private final long leaderOverdraftBytes;
    private final long filesReserved;
    private final AtomicLong readerBytes = new AtomicLong();

    /// The uses of the heap, in the order in which they lose their room. Growth stops first, so that a node can open
    /// all its logs again. The last steps stay free for an operator's connection.
    public enum Use {
        LEADER_SEGMENT(4),
        FOLLOWER_SEGMENT(3),
        LOG(2),
        INTERNAL_TOPIC(1);

        private final int stepsLeftFree;

        Use(int stepsLeftFree) {
            this.stepsLeftFree = stepsLeftFree;
        }

        /// Returns the use that applies to a topic. Coordinators need their topics, so those get room first.
        public Use in(String topic) {
            return isInternal(topic) ? INTERNAL_TOPIC : this;
        }
    }

    public LogRoom(HeapAccount account) {
        this.heap = account.heap();
        this.files = account.files();
        this.work = account.work();
        this.step = heap.room() / STEPS;
        this.leaderOverdraftBytes = Math.clamp(account.heapBytes() - heap.room() - REST_BYTES_MIN, step, 4 * step);
        this.filesReserved = Math.min(files.room() / 8, FILES_RESERVED_MAX);
    }

    public static boolean isInternal(String topic) {
        return topic.startsWith("__");
    }

    public WorkMemory work() {
        return work;
    }

    public Ledger heap() {
        return heap;
    }

    Ledger files() {
        return files;
    }

    /// Negative if the account is overdrawn.
    private long freeBytes() {
        return heap.room() - heap.usedWithoutCaches();
    }

    /// Whether the heap has room for these bytes now.
    public boolean fits(Use use, long bytes) {
        long overdraft = use == Use.LEADER_SEGMENT ? leaderOverdraftBytes : 4 * step;
        return fitsWithoutProducers(use, bytes) && freeBytes() - bytes >= -overdraft;
    }

    /// Whether the heap would have room for these bytes if all producers were forgotten.
    public boolean fitsWithoutProducers(Use use, long bytes) {
        long passingBytes = heap.used(Holder.PRODUCERS) + heap.used(Holder.CONNECTIONS);
        return freeBytes() + passingBytes - bytes >= use.stepsLeftFree * step;
    }

    /// Logs leave a reserve to connections. If connections have more files than logs, they may take all that the
    /// account has, so logs get a few beyond it.
    private long spareFiles() {
        var isLarger = files.used(Holder.REPLICAS) >= files.used(Holder.CONNECTIONS);
        return files.room() - files.used() + (isLarger ? -filesReserved : filesReserved / 4);
    }

    /// Whether a log may keep another file open.
    public boolean hasFile(Use use) {
        return use == Use.INTERNAL_TOPIC || spareFiles() > 0;
    }

    /// Whether logs should close the files that they can. They do so a little before others are refused.
    public boolean lacksFiles() {
        return spareFiles() <= filesReserved / 8;
    }

    void chargeReaders(int count) {
        readerBytes.addAndGet(count * READER_BYTES);
        heap.charge(Holder.CACHES, count * READER_BYTES);
    }

    /// Whether logs should close the files of completed segments that nobody reads at present. Those get only one
    /// step, even in an empty heap, because they cannot give way at once to a large request.
    public boolean hasSurplusReaders() {
        return readerBytes.get() > step;
    }

    NoRoomException lackOfSegments() {
        return new NoRoomException("segments (" + heap.advice() + ")");
    }

    void requireFile(Use use) throws NoRoomException {
        if (!hasFile(use)) {
            throw new NoRoomException("open files (" + filesAdvice() + ")");
        }
    }

    public String filesAdvice() {
        return files.advice();
    }

    /// Returns the limit that keeps a leader from taking a producer that it does not know, if there is one.
    ///
    /// @param isReturning whether the producer continues a sequence
    Optional<String> producerLimit(boolean isReturning) {
        return freeBytes() > (isReturning ? -2 : 2) * step
                ? Optional.empty()
                : Optional.of("producers (" + heap.advice() + ")");
    }

    /// Whether new producers are refused.
    public boolean isFullForProducers() {
        return freeBytes() <= 2 * step;
    }

    /// Whether more idle producers should be forgotten, once that has begun.
    public boolean wantsIdleProducers() {
        return freeBytes() < 6 * step;
    }

    /// Whether producers have to be forgotten although they may still retry.
    public boolean isOverdrawn() {
        return freeBytes() <= -3 * step;
    }

    /// Returns how much of the heap may be taken while leaders still get new segments.
    public long growthBytesMax() {
        return heap.room() - Use.LEADER_SEGMENT.stepsLeftFree * step;
    }

    /// Returns the bytes that a follower or a replay has to drop at once.
    long excessBytes() {
        return Math.max(0, -7 * step - freeBytes());
    }
}
