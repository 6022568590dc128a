package io.weirlog.mirror.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorParcels;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Header;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Reads and writes a cluster's topic `weirlog-mirror`. Its methods block. Thread-safe.
///
/// Each write names the offset at which the [#state] ends, so it fails if another process has written since. All later
/// writes then fail too, until the next [#read].
public final class StateLog {
    /// Changes up to this size are atomic. Larger ones are written in their order.
    static final int BATCH_BYTES = 1 << 20;

    private static final Duration TOMBSTONE_RETENTION = Duration.ofDays(1);
    private static final String WRITE_HEADER = "write";
    private static final Set<ErrorReason> ABSENT =
            Set.of(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH);
    private static final Set<ErrorReason> WENT_BACK =
            Set.of(ErrorReason.ERROR_REASON_TRUNCATED, ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE);

    /// These replace the cluster's defaults. A restored cluster has new topics, so an archived state would be wrong.
    private static final Map<String, String> CONFIGS = Map.of(
            TopicConfigs.CLEANUP_POLICY, "compact",
            TopicConfigs.DURABILITY, "fsync",
            TopicConfigs.KEY_SCHEMA_REQUIRED, "false",
            TopicConfigs.VALUE_SCHEMA_REQUIRED, "false",
            TopicConfigs.DELETE_RETENTION_MS, Long.toString(TOMBSTONE_RETENTION.toMillis()),
            TopicConfigs.MAX_MESSAGE_BYTES, Integer.toString(DelayedTopic.BATCH_BYTES_MAX),
            TopicConfigs.REMOTE_STORAGE_ENABLE, "false",
            TopicConfigs.SEGMENT_BYTES, Integer.toString(8 << 20),
            TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, "false");

    private final Site site;
    private final Semaphore turn = new Semaphore(1, true);
    private volatile MirrorState state;
    private OptionalInt leaderEpoch = OptionalInt.empty();
    private long fetchedMillis = System.currentTimeMillis();

    public StateLog(Site site) {
        this(site, MirrorState.EMPTY);
    }

    /// @param known a state that another instance has read
    public StateLog(Site site, MirrorState known) {
        this.site = site;
        this.state = known;
    }

    /// Creates the topic unless it exists.
    public void create() {
        var request = CreateTopicRequest.newBuilder()
                .setName(MirrorState.TOPIC)
                .setPartitions(1)
                .putAllConfigs(CONFIGS);
        var _ = site.find(
                AdminServiceGrpc.getCreateTopicMethod(),
                request.build(),
                Set.of(ErrorReason.ERROR_REASON_TOPIC_EXISTS));
    }

    /// Returns the state after the last read or write.
    public MirrorState state() {
        return state;
    }

    /// Catches up with the topic. A cluster without the topic has the empty state.
    public MirrorState read() {
        return inTurn(() -> {
            boolean isLast;
            do {
                isLast = site.retry(this::readPage);
            } while (!isLast);
            return state;
        });
    }

    /// Returns whether the page was the last.
    private boolean readPage() {
        var page = fetch(state.end(), leaderEpoch);
        var reason = page.getProblem().getReason();
        // Compaction may have removed tombstones since the last fetch. Half of the time allows for the brokers' clocks.
        boolean isStale = System.currentTimeMillis() - fetchedMillis > TOMBSTONE_RETENTION.toMillis() / 2;
        fetchedMillis = System.currentTimeMillis();
        if (ABSENT.contains(reason) || ((WENT_BACK.contains(reason) || isStale) && state.end() > 0)) {
            // The name may have a new topic.
            boolean isAbsent = ABSENT.contains(reason) && state.topicId.isEmpty();
            if (isAbsent) {
                site.confirmAbsence(MirrorState.TOPIC);
            }
            state = MirrorState.EMPTY;
            leaderEpoch = OptionalInt.empty();
            return isAbsent;
        }
        if (state.topicId.isEmpty()) {
            var request = DescribeTopicRequest.newBuilder().setName(MirrorState.TOPIC);
            var found = site.call(AdminServiceGrpc.getDescribeTopicMethod(), request.build());
            state = state.inTopic(found.getTopic().getTopicId());
            return false;
        }
        if (page.hasProblem()) {
            throw RestoreProblems.refused("the first records of " + MirrorState.TOPIC + " were deleted");
        }
        var next = state;
        for (var record : page.getRecords().getRecordsList()) {
            var entry = entry(record);
            // A client of 0.6.0 could write anything here.
            if (entry.isPresent() || !record.hasValue()) {
                next = next.with(record.getOffset(), record.getKey().toStringUtf8(), entry);
            }
        }
        state = next.endingAt(Math.max(next.end(), page.getNextOffset()));
        leaderEpoch = page.hasLastLeaderEpoch() ? OptionalInt.of(page.getLastLeaderEpoch()) : leaderEpoch;
        return state.end() >= page.getHighWatermark();
    }

    /// Reads the parcels of an entry of the kind [Kind#PARCELS].
    ///
    /// @throws StateConflict if the entry has been replaced
    public List<CopiedParcel> parcels(String name) {
        return parcels(Kind.PARCELS, name);
    }

    public List<CopiedParcel> parcels(Kind<MirrorParcels> kind, String name) {
        return state.offsetOf(kind, name)
                .flatMap(this::recordAt)
                .flatMap(StateLog::entry)
                .orElseThrow(StateConflict::new)
                .getParcels()
                .getParcelsList();
    }

    /// @throws StateConflict if another process has written first
    /// @throws ProblemException if the outcome is unknown
    public MirrorState write(Changes changes) {
        return update(_ -> changes);
    }

    /// As [#write]. No other thread writes between the decision and its changes.
    public MirrorState update(Function<MirrorState, Changes> decision) {
        return inTurn(() -> {
            var changes = decision.apply(state);
            var batch = RecordList.newBuilder();
            var next = state;
            long bytes = 0;
            for (var change : changes.byKey().entrySet()) {
                var record = Record.newBuilder().setKey(ByteString.copyFromUtf8(change.getKey()));
                change.getValue().ifPresent(entry -> record.setValue(entry.toByteString()));
                int size = record.getKey().size() + record.getValue().size();
                if (bytes > 0 && bytes + size > BATCH_BYTES) {
                    append(batch, next);
                    batch.clear();
                    bytes = 0;
                }
                batch.addRecords(record);
                bytes += size;
                next = next.with(next.end(), change.getKey(), change.getValue());
            }
            if (bytes > 0) {
                append(batch, next);
            }
            return state;
        });
    }

    /// The header tells a repeated attempt whether the first one was stored.
    private void append(RecordList.Builder batch, MirrorState next) {
        var header = Header.newBuilder()
                .setKey(WRITE_HEADER)
                .setValue(Uuids.bytes(UUID.randomUUID()))
                .build();
        batch.getRecordsBuilder(0).addHeaders(header);
        if (next.phase() != MirrorPhase.MIRROR_PHASE_UNSPECIFIED) {
            long millis = next.get(Kind.CHECKPOINT)
                    .map(MirrorCheckpoint::getRecoveryMillis)
                    .orElse(next.role().getDemotedMillis());
            var last = batch.getRecordsBuilder(batch.getRecordsCount() - 1);
            next.get(Kind.PROCESS)
                    .filter(process -> process.getDifferentRightsCount() > 0)
                    .ifPresent(_ -> last.addHeadersBuilder().setKey(MirrorMark.RIGHTS_HEADER));
            last.addHeadersBuilder()
                    .setKey(MirrorMark.RECOVERY_HEADER)
                    .setValue(ByteString.copyFromUtf8(Long.toString(millis)));
        }
        var request = AppendRequest.newBuilder()
                .setTopic(MirrorState.TOPIC)
                .setPartition(0)
                .setExpectedBaseOffset(state.end())
                .setRecords(batch);
        topicId().ifPresent(request::setTopicId);
        leaderEpoch = OptionalInt.empty();
        try {
            site.call(ProducerServiceGrpc.getAppendMethod(), request.build());
        } catch (ProblemException e) {
            if (ABSENT.contains(e.problem().getReason())) {
                throw new StateConflict();
            }
            if (e.problem().getReason() != ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET) {
                throw e;
            }
            if (Long.parseLong(e.problem().getMetadataOrDefault("log_end_offset", "0")) < next.end()
                    || !site.retry(() -> isCommitted(header))) {
                throw new StateConflict();
            }
        }
        state = next;
    }

    private Optional<ByteString> topicId() {
        return Optional.of(state.topicId).filter(id -> !id.isEmpty());
    }

    private boolean isCommitted(Header header) {
        var page = fetch(state.end(), OptionalInt.empty());
        if (!page.hasProblem() && page.getHighWatermark() <= state.end()) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_TIMED_OUT, "a write to " + MirrorState.TOPIC + " is not replicated yet"));
        }
        return page.getRecords().getRecordsList().stream()
                .limit(1)
                .anyMatch(record -> record.getHeadersList().contains(header));
    }

    private Optional<ConsumedRecord> recordAt(long offset) {
        return fetch(offset, OptionalInt.empty(), 1).getRecords().getRecordsList().stream()
                .filter(record -> record.getOffset() == offset)
                .findFirst();
    }

    private FetchedPartition fetch(long offset, OptionalInt epoch) {
        return fetch(offset, epoch, 0);
    }

    private FetchedPartition fetch(long offset, OptionalInt epoch, int recordsMax) {
        var request = FetchRequest.newBuilder();
        var partition = request.addPartitionsBuilder()
                .setTopic(MirrorState.TOPIC)
                .setOffset(offset)
                .setMaxRecords(recordsMax);
        epoch.ifPresent(partition::setLastLeaderEpoch);
        topicId().ifPresent(partition::setTopicId);
        return site.call(
                        ConsumerServiceGrpc.getFetchMethod(),
                        request.build(),
                        response -> Stream.of(response.getPartitions(0).getProblem())
                                .filter(one ->
                                        !ABSENT.contains(one.getReason()) && !WENT_BACK.contains(one.getReason())))
                .getPartitions(0);
    }

    private static Optional<MirrorEntry> entry(ConsumedRecord record) {
        try {
            return record.hasValue()
                    ? Optional.of(MirrorEntry.parseFrom(record.getValue()))
                            .filter(entry -> entry.getEntryCase() != MirrorEntry.EntryCase.ENTRY_NOT_SET)
                    : Optional.empty();
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private <T> T inTurn(Supplier<T> work) {
        turn.acquireUninterruptibly();
        try {
            return work.get();
        } finally {
            turn.release();
        }
    }
}
