package io.weirlog.log;

import io.weirlog.common.Durability;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicDefaults;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TimestampType;
import io.weirlog.wire.MirrorMark;
import java.util.Optional;
import java.util.OptionalLong;

/// The settings of one topic's logs. Names and defaults follow Kafka's topic configs; `durability` is Weirlog's own.
///
/// @param segmentBytes `segment.bytes`: a segment is closed before it grows past this
/// @param segmentMillis `segment.ms`: a segment is closed when records come in that are this much younger than
///     its first
/// @param segmentJitterMillis `segment.jitter.ms`: the most that is taken off `segment.ms`, differing by segment
/// @param preallocate `preallocate`: a new segment's file has its full size from the start
/// @param flushMessages `flush.messages`: with page-cache, the records after which the log is synced
/// @param flushMillis `flush.ms`: with page-cache, the time after which the log is synced
/// @param segmentIndexBytes `segment.index.bytes`: room for each of a segment's indexes
/// @param indexIntervalBytes `index.interval.bytes`: bytes of log between two index entries
/// @param messageBytesMax `max.message.bytes`: the largest batch, as it is stored
/// @param decompressedBytesMax the maximum size of one batch's records after decompression
/// @param retentionMillis `retention.ms`; empty: unlimited
/// @param retentionBytes `retention.bytes`; empty: unlimited
/// @param fileDeleteDelayMillis `file.delete.delay.ms`: how long a file that has left the log stays on disk
/// @param timestampBeforeMaxMillis `message.timestamp.before.max.ms`: how far a record's time may be in the past
/// @param timestampAfterMaxMillis `message.timestamp.after.max.ms`: how far it may be in the future
/// @param producerExpirationMillis `producer.id.expiration.ms`: how long a producer is remembered that appends nothing
/// @param deleting whether `cleanup.policy` contains `delete`, so that retention applies
/// @param compacted whether `cleanup.policy` contains `compact`
/// @param wasCompacted whether the topic is or ever was compacted, so that offsets may have gaps
/// @param compaction the compaction settings, used only if `compacted` is set
/// @param waitsForQueues whether retention by time and compaction stop at the offset of [PartitionLog#holdFrom]
/// @param durability whether an append needs a sync before it counts as stored
/// @param timestampType `message.timestamp.type`
/// @param importing `importing`: the log becomes a copy of another one. Batches keep their times, and neither
///     retention nor compaction takes anything away
/// @param mirror why a mirror has closed the importing log. Only a copy takes imports, and is compacted
/// @param gaps those of the whole topic
/// @param migrated whether the imported records come from Kafka
/// @param uploadsImport whether an importing log is tiered already, so that its local retention applies
/// @param held whether a recovery or a rehearsal suspends retention and compaction
/// @param paused whether the leader refuses appends while a recovery adopts newer archive heads
/// @param mayBeTiered whether the topic is not tiered, but may have been under metadata that are lost
/// @param localRetention present if the topic is tiered. It then replaces the other retention, which applies to the
///     archive
public record LogConfig(
        int segmentBytes,
        long segmentMillis,
        long segmentJitterMillis,
        boolean preallocate,
        long flushMessages,
        long flushMillis,
        int segmentIndexBytes,
        int indexIntervalBytes,
        int messageBytesMax,
        int decompressedBytesMax,
        OptionalLong retentionMillis,
        OptionalLong retentionBytes,
        long fileDeleteDelayMillis,
        long timestampBeforeMaxMillis,
        long timestampAfterMaxMillis,
        long producerExpirationMillis,
        boolean deleting,
        boolean compacted,
        boolean wasCompacted,
        CompactionConfig compaction,
        boolean waitsForQueues,
        Durability durability,
        TimestampType timestampType,
        boolean importing,
        Optional<MirrorMark.State> mirror,
        OffsetGaps gaps,
        boolean migrated,
        boolean uploadsImport,
        boolean held,
        boolean paused,
        boolean mayBeTiered,
        Optional<LocalRetention> localRetention) {
    private static final LogConfig DEFAULTS = new Builder().build();

    public static LogConfig defaults() {
        return DEFAULTS;
    }

    public static Builder builder() {
        return new Builder();
    }

    public BatchLimits batchLimits() {
        return new BatchLimits(messageBytesMax, decompressedBytesMax, compacted);
    }

    /// Returns the limits for imported batches, whose source has already validated their size, keys and timestamps.
    public BatchLimits importLimits() {
        return new BatchLimits(Integer.MAX_VALUE, decompressedBytesMax, false, true);
    }

    /// Whether retention may remove no record now.
    public boolean suspendsRetention() {
        return importing || held;
    }

    public boolean suspendsCompaction() {
        return (importing && !isCopy()) || held;
    }

    /// Whether a mirror fills the log.
    public boolean isCopy() {
        return mirror.isPresent() && mirror.get() == MirrorMark.State.COPY;
    }

    /// Whether a promotion imports this batch into the log that it has sealed: an abort, or the gap of a failover.
    public boolean admitsOfPromotion(RecordBatch batch) {
        return mirror.equals(Optional.of(MirrorMark.State.PROMOTED))
                && ((EmptyBatch.matches(batch) && batch.lastOffsetDelta() == OffsetGaps.UNIT - 1)
                        || CopiedMarker.in(batch)
                                .filter(marker -> marker.firstOffset().isPresent())
                                .isPresent());
    }

    /// Whether the log takes only the markers of its open transactions, and [those of a promotion][#admitsOfPromotion].
    public boolean isSealed() {
        return mirror.isPresent() && !isCopy();
    }

    /// Returns the age at which retention deletes records; empty if it deletes none by age.
    public OptionalLong expiryMillis() {
        return deleting && !suspendsRetention() ? retentionMillis : OptionalLong.empty();
    }

    /// Returns the size beyond which retention deletes records; empty if it deletes none by size.
    public OptionalLong expiryBytes() {
        return deleting && !suspendsRetention() ? retentionBytes : OptionalLong.empty();
    }

    /// Whether the local retention of a tiered log is suspended too.
    public boolean keepsLocalStart() {
        return defersUploads() || held;
    }

    /// Whether old timestamps alone end the local copy of archived records. Otherwise a copy of a large topic, such as
    /// a standby's, would stay whole on the disks. They never do if those copies may become the only ones.
    boolean dropsCopiesByTimestamp() {
        return localRetention
                .filter(local -> !local.suspended())
                .filter(local -> local.millis().orElse(Long.MAX_VALUE) < retentionMillis.orElse(Long.MAX_VALUE))
                .isPresent();
    }

    boolean defersUploads() {
        return importing && !uploadsImport;
    }

    public boolean stampsAppendTime() {
        return timestampType == TimestampType.LOG_APPEND_TIME && !importing;
    }

    /// Returns the age at which a segment rolls. The active segment is never compacted, so the maximum compaction lag
    /// also limits its age.
    long rollMillis() {
        return compacted ? Math.min(segmentMillis, compaction.lagMillisMax()) : segmentMillis;
    }

    /// The size at which a segment is closed in a log of this size.
    int rollBytes(long logBytes) {
        return localRetention.isEmpty()
                ? segmentBytes
                : Math.min(segmentBytes, localRetention.get().segmentBytesMax(logBytes));
    }

    /// Starts with the defaults.
    public static final class Builder {
        private int segmentBytes = TopicDefaults.SEGMENT_BYTES;
        private long segmentMillis = TopicDefaults.SEGMENT_MS;
        private long segmentJitterMillis;
        private boolean preallocate;
        private long flushMessages = TopicDefaults.FLUSH_MESSAGES;
        private long flushMillis = TopicDefaults.FLUSH_MS;
        private int segmentIndexBytes = TopicDefaults.SEGMENT_INDEX_BYTES;
        private int indexIntervalBytes = TopicDefaults.INDEX_INTERVAL_BYTES;
        private int messageBytesMax = TopicDefaults.MAX_MESSAGE_BYTES;
        private int decompressedBytesMax = 64 << 20;
        private OptionalLong retentionMillis = OptionalLong.of(TopicDefaults.RETENTION_MS);
        private OptionalLong retentionBytes = OptionalLong.empty();
        private long fileDeleteDelayMillis = TopicDefaults.FILE_DELETE_DELAY_MS;
        private long timestampBeforeMaxMillis = TopicDefaults.MESSAGE_TIMESTAMP_BEFORE_MAX_MS;
        private long timestampAfterMaxMillis = TopicDefaults.MESSAGE_TIMESTAMP_AFTER_MAX_MS;
        private long producerExpirationMillis = 24L * 60 * 60 * 1000;
        private boolean deleting = true;
        private boolean compacted;
        private boolean wasCompacted;
        private CompactionConfig compaction = CompactionConfig.DEFAULTS;
        private boolean waitsForQueues;
        private Durability durability = TopicDefaults.DURABILITY;
        private TimestampType timestampType = TimestampType.CREATE_TIME;
        private boolean importing;
        private Optional<MirrorMark.State> mirror = Optional.empty();
        private OffsetGaps gaps = OffsetGaps.NONE;
        private boolean migrated;
        private boolean uploadsImport;
        private boolean held;
        private boolean paused;
        private boolean mayBeTiered;
        private Optional<LocalRetention> localRetention = Optional.empty();

        private Builder() {}

        public Builder segmentBytes(int value) {
            segmentBytes = value;
            return this;
        }

        public Builder segmentMillis(long value) {
            segmentMillis = value;
            return this;
        }

        public Builder segmentJitterMillis(long value) {
            segmentJitterMillis = value;
            return this;
        }

        public Builder preallocate(boolean value) {
            preallocate = value;
            return this;
        }

        public Builder flushMessages(long value) {
            flushMessages = value;
            return this;
        }

        public Builder flushMillis(long value) {
            flushMillis = value;
            return this;
        }

        public Builder segmentIndexBytes(int value) {
            segmentIndexBytes = value;
            return this;
        }

        public Builder indexIntervalBytes(int value) {
            indexIntervalBytes = value;
            return this;
        }

        public Builder messageBytesMax(int value) {
            messageBytesMax = value;
            return this;
        }

        public Builder decompressedBytesMax(int value) {
            decompressedBytesMax = value;
            return this;
        }

        public Builder retentionMillis(OptionalLong value) {
            retentionMillis = value;
            return this;
        }

        public Builder retentionBytes(OptionalLong value) {
            retentionBytes = value;
            return this;
        }

        public Builder fileDeleteDelayMillis(long value) {
            fileDeleteDelayMillis = value;
            return this;
        }

        public Builder timestampBeforeMaxMillis(long value) {
            timestampBeforeMaxMillis = value;
            return this;
        }

        public Builder timestampAfterMaxMillis(long value) {
            timestampAfterMaxMillis = value;
            return this;
        }

        public Builder producerExpirationMillis(long value) {
            producerExpirationMillis = value;
            return this;
        }

        public Builder deleting(boolean value) {
            deleting = value;
            return this;
        }

        public Builder compacted(boolean value) {
            compacted = value;
            return this;
        }

        public Builder wasCompacted(boolean value) {
            wasCompacted = value;
            return this;
        }

        public Builder compaction(CompactionConfig value) {
            compaction = value;
            return this;
        }

        public Builder waitsForQueues(boolean value) {
            waitsForQueues = value;
            return this;
        }

        public Builder durability(Durability value) {
            durability = value;
            return this;
        }

        public Builder timestampType(TimestampType value) {
            timestampType = value;
            return this;
        }

        public Builder mirror(Optional<MirrorMark.State> value) {
            mirror = value;
            return this;
        }

        public Builder gaps(OffsetGaps value) {
            gaps = value;
            return this;
        }

        public Builder migrated(boolean value) {
            migrated = value;
            return this;
        }

        public Builder uploadsImport(boolean value) {
            uploadsImport = value;
            return this;
        }

        public Builder importing(boolean value) {
            importing = value;
            return this;
        }

        public Builder paused(boolean value) {
            paused = value;
            return this;
        }

        public Builder mayBeTiered(boolean value) {
            mayBeTiered = value;
            return this;
        }

        public Builder held(boolean value) {
            held = value;
            return this;
        }

        public Builder localRetention(Optional<LocalRetention> value) {
            localRetention = value;
            return this;
        }

        public LogConfig build() {
            return new LogConfig(
                    segmentBytes,
                    segmentMillis,
                    segmentJitterMillis,
                    preallocate,
                    flushMessages,
                    flushMillis,
                    segmentIndexBytes,
                    indexIntervalBytes,
                    messageBytesMax,
                    decompressedBytesMax,
                    retentionMillis,
                    retentionBytes,
                    fileDeleteDelayMillis,
                    timestampBeforeMaxMillis,
                    timestampAfterMaxMillis,
                    producerExpirationMillis,
                    deleting,
                    compacted,
                    compacted || wasCompacted,
                    compaction,
                    waitsForQueues,
                    durability,
                    timestampType,
                    importing,
                    mirror,
                    gaps,
                    migrated,
                    uploadsImport,
                    held,
                    paused,
                    mayBeTiered,
                    localRetention);
        }
    }
}
