package io.weirlog.mirror.copy;

import com.google.protobuf.ByteString;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.record.Record;
import io.weirlog.record.RecordHeader;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordForm;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Reads one partition of a cluster with unary calls. Its methods block, and fail with a `ProblemException`. Not
/// thread-safe.
public final class RemotePartition {
    static final int PAGE_BYTES_MAX = 1 << 20;

    /// The heap of a decoded record beside its bytes. It bounds the number of small records in a page.
    static final int RECORD_HEAP_BYTES = 128;

    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);
    /// Archived records may need a download, and a new leader must first hear from its followers.
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final WeirlogClient client;
    private final PartitionRef partition;
    private final Optional<ByteString> topicId;
    private ServiceCalls calls;

    /// The last page that [#isAborted] has read, and the offset at which it begins.
    private FetchedPartition decided = FetchedPartition.getDefaultInstance();

    private long decidedFrom;

    /// Offsets that a leader has reported after a proof of its leadership.
    ///
    /// @param epochEnd where the epoch of the query ends
    /// @param exactEpochEnd the same, also if that is before the start; 0 if the leader has forgotten it, and empty
    ///     if it runs 0.6.0
    record Bounds(long start, long end, OptionalLong epochEnd, OptionalLong exactEpochEnd) {}

    private RemotePartition(
            WeirlogClient client, ServiceCalls calls, PartitionRef partition, Optional<ByteString> topicId) {
        this.client = client;
        this.calls = calls;
        this.partition = partition;
        this.topicId = topicId;
    }

    /// Reads the committed records in `[from, end)`, except deleted ones.
    public static RecordCursor records(WeirlogClient client, PartitionRef partition, long from, long end) {
        var calls = new ServiceCalls(client.channel(), ATTEMPT_MAX, PATIENCE, () -> false);
        return new RemotePartition(client, calls, partition, Optional.empty()).records(from, end, PAGE_BYTES_MAX);
    }

    /// @param patience how long failed calls are repeated
    static RemotePartition of(Site site, TopicView topic, int number, Duration patience) {
        var channel = site.at(topic.leaders().get(number).getAddress());
        var calls = new ServiceCalls(channel, ATTEMPT_MAX, patience, () -> {
            site.checkCancelled();
            return false;
        });
        return new RemotePartition(
                site.client(), calls, new PartitionRef(topic.name(), number), Optional.of(topic.id()));
    }

    Bounds bounds(Isolation isolation, OptionalInt epoch) {
        var query =
                ListOffsetsPartition.newBuilder().setTopic(partition.topic()).setPartition(partition.partition());
        topicId.ifPresent(query::setTopicId);
        var request = ListOffsetsRequest.newBuilder()
                .setIsolation(isolation)
                .addPartitions(query.setPosition(Positions.EARLIEST))
                .addPartitions(query.setPosition(Positions.LATEST));
        epoch.ifPresent(asked -> request.addPartitions(query.setEndOfLeaderEpoch(asked)));
        var found = calls.call(
                ConsumerServiceGrpc.getListOffsetsMethod(),
                request.build(),
                response -> response.getOffsetsList().stream().map(ListedOffset::getProblem));
        return new Bounds(
                found.getOffsets(0).getOffset(),
                found.getOffsets(1).getOffset(),
                epoch.isPresent() && found.getOffsets(2).hasOffset()
                        ? OptionalLong.of(found.getOffsets(2).getOffset())
                        : OptionalLong.empty(),
                epoch.isPresent() && found.getOffsets(2).hasExactEpochEnd()
                        ? OptionalLong.of(found.getOffsets(2).getExactEpochEnd())
                        : OptionalLong.empty());
    }

    /// Returns the leader epoch of the batch before `end`; empty if that is deleted.
    OptionalInt epochBefore(long end) {
        var page = fetch(end - 1, 1, 1, Isolation.ISOLATION_READ_UNCOMMITTED);
        return page.hasLastLeaderEpoch() ? OptionalInt.of(page.getLastLeaderEpoch()) : OptionalInt.empty();
    }

    /// @param pageBytes the size of one response, which a single batch may exceed
    Pages records(long from, long end, int pageBytes) {
        return new Pages(from, end, pageBytes, Isolation.ISOLATION_READ_COMMITTED);
    }

    /// As [#records], with those of open and aborted transactions.
    Pages allRecords(long from, long end, int pageBytes) {
        return new Pages(from, end, pageBytes, Isolation.ISOLATION_READ_UNCOMMITTED);
    }

    /// Returns whether readers of committed records skip the record at this offset. Fails while that is undecided.
    boolean isAborted(long offset) {
        if (offset < decidedFrom || offset >= decided.getNextOffset()) {
            decided = fetch(offset, 1, PAGE_BYTES_MAX, Isolation.ISOLATION_READ_COMMITTED);
            decidedFrom = offset;
        }
        return decided.getRecords().getRecordsList().stream().noneMatch(record -> record.getOffset() == offset);
    }

    /// Returns a page that ends after `from`. It has a problem only if the log starts after `from`.
    private FetchedPartition fetch(long from, int recordsMax, int bytesMax, Isolation isolation) {
        var request = FetchRequest.newBuilder()
                .setForm(RecordForm.RECORD_FORM_RECORDS)
                .setIsolation(isolation)
                .setMaxBytes(bytesMax);
        // Only an open transaction is worth a wait. A page in a failover's gap has no bytes, and would wait in vain.
        if (isolation == Isolation.ISOLATION_READ_COMMITTED) {
            request.setMinBytes(1).setMaxWait(ProtoTimes.duration(WAIT_MAX));
        }
        var wanted = request.addPartitionsBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(from)
                .setMaxRecords(recordsMax);
        topicId.ifPresent(wanted::setTopicId);
        var page = calls.call(
                        ConsumerServiceGrpc.getFetchMethod(),
                        request.build(),
                        response -> obstacle(partition.toString(), response.getPartitions(0), from).stream())
                .getPartitions(0);
        // Any broker answers, but the leader saves a hop.
        calls = calls.through(client.channel(page.getLeader().getAddress()));
        return page;
    }

    static Optional<Problem> obstacle(String partition, FetchedPartition page, long from) {
        if (page.hasProblem() ? startOf(page.getProblem()) > from : page.getNextOffset() > from) {
            return Optional.empty();
        }
        if (page.hasProblem() && page.getProblem().getReason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
            return Optional.of(page.getProblem());
        }
        boolean isOpen = page.getLastStableOffset() < page.getHighWatermark();
        return Optional.of(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_TIMED_OUT,
                partition + " cannot be read from offset " + from + (isOpen ? ": a transaction is open" : "")));
    }

    static long startOf(Problem problem) {
        return Long.parseLong(problem.getMetadataOrDefault("log_start_offset", "0"));
    }

    /// Holds one page of records at a time.
    final class Pages implements RecordCursor {
        private final long end;
        private final int pageBytes;
        private final Isolation isolation;
        private Iterator<ConsumedRecord> page = Collections.emptyIterator();
        private long position;
        private long deletedEnd;
        private long bytes;
        private long records;

        private Pages(long from, long end, int pageBytes, Isolation isolation) {
            this.isolation = isolation;
            this.position = from;
            this.end = end;
            this.pageBytes = pageBytes;
        }

        @Override
        public Optional<Record> next() {
            while (!page.hasNext() && position < end) {
                page = Collections.emptyIterator();
                var fetched = fetch(
                        position, Math.clamp(end - position, 1, pageBytes / RECORD_HEAP_BYTES), pageBytes, isolation);
                if (fetched.hasProblem()) {
                    position = startOf(fetched.getProblem());
                    deletedEnd = position;
                } else {
                    position = fetched.getNextOffset();
                    page = fetched.getRecords().getRecordsList().iterator();
                    bytes += fetched.getRecords().getSerializedSize();
                    records += fetched.getRecords().getRecordsCount();
                }
            }
            return page.hasNext()
                    ? Optional.of(page.next())
                            .filter(one -> one.getOffset() < end)
                            .map(RemotePartition::record)
                    : Optional.empty();
        }

        /// Returns whether this reader may have skipped the offset, because it was deleted.
        boolean wasDeleted(long offset) {
            return offset < deletedEnd;
        }

        /// Returns the mean size of the records so far; 0 without any.
        long recordBytes() {
            return bytes / Math.max(1, records);
        }
    }

    private static Record record(ConsumedRecord record) {
        return new Record(
                record.getOffset(),
                record.getTimestamp().getSeconds() * 1_000
                        + record.getTimestamp().getNanos() / 1_000_000,
                record.hasKey() ? record.getKey().toByteArray() : null,
                record.hasValue() ? record.getValue().toByteArray() : null,
                record.getHeadersList().stream()
                        .map(one -> new RecordHeader(
                                one.getKey(), one.hasValue() ? one.getValue().toByteArray() : null))
                        .toList());
    }
}
