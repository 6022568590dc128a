package io.weirlog.server.partition;

import com.google.common.math.IntMath;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.log.BatchLimits;
import io.weirlog.log.LogConfig;
import io.weirlog.log.ProducerIdLayout;
import io.weirlog.log.TimestampBounds;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.partition.BatchChecks.Shortage;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.security.Authorizer;
import io.weirlog.v1.Problem;
import io.weirlog.wire.MirrorMark;
import io.weirlog.wire.ReceivedPayload;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point for appends of encoded batches, shared by all protocols. Thread-safe.
///
/// Takes request memory for each batch, checks it against its topic's settings, and hands it to the partition.
public final class BatchAppends {
    private static final Logger LOG = LoggerFactory.getLogger(BatchAppends.class);

    /// The allowance for a dead letter's headers: the longest names and reason, plus a compression codec's framing.
    private static final int LETTER_HEADER_BYTES_MAX = 2560;

    private final MetadataFeed metadata;
    private final TopicSettings settings;
    private final RequestMemory memory;
    private final BatchChecks checks;
    private final Recompression recompression;
    private final BooleanSupplier recompresses;
    private final ReplicaManager partitions;
    private final AppendOutcomes results;
    private final DiskReserve disk;
    private final RequestMonitor monitor;
    private final OpenTransactions transactions;
    private final boolean exclusiveTransactions;
    private final RefusedAppends refused;
    private final StorageQuotas quotas;
    private final Authorizer authorizer;
    private final SchemaGate schemas = new SchemaGate();

    /// The parts that the appends of all clients share.
    ///
    /// @param authorizer authorizes the producer ids of batches
    /// @param recompresses the present value of `kafka.recompression.enable`
    public record Dependencies(
            RequestMemory memory,
            DiskReserve disk,
            StorageQuotas quotas,
            RequestMonitor monitor,
            RefusedAppends refused,
            Authorizer authorizer,
            BooleanSupplier recompresses) {}

    /// @param transactions asked before a batch begins a transaction in its partition
    public BatchAppends(
            MetadataFeed metadata,
            TopicSettings settings,
            ReplicaManager partitions,
            Dependencies dependencies,
            OpenTransactions transactions) {
        this.metadata = metadata;
        this.settings = settings;
        this.memory = dependencies.memory();
        this.checks = new BatchChecks(partitions.account(), memory);
        this.recompression = new Recompression(partitions.account(), memory);
        this.recompresses = dependencies.recompresses();
        this.partitions = partitions;
        this.results = new AppendOutcomes(metadata, partitions, dependencies.refused());
        this.disk = dependencies.disk();
        this.monitor = dependencies.monitor();
        this.transactions = transactions;
        this.exclusiveTransactions = dependencies.authorizer().enforces();
        this.refused = dependencies.refused();
        this.quotas = dependencies.quotas();
        this.authorizer = dependencies.authorizer();
    }

    /// Appends one batch to a partition that this broker leads, with the compression that the topic asks for.
    ///
    /// This is for protocols that cannot report a lack of memory, because the client would resend a refused batch
    /// behind later ones. So each batch takes its memory even beyond the limit. The caller must begin no append
    /// while the memory is full. That bounds the excess to one request for each of its threads, plus the memory to
    /// decompress a typical batch.
    ///
    /// @param outcomes called exactly once, on any thread, possibly before this returns; it must not block
    public void admitAndAppend(BatchAppend append, Consumer<AppendResult> outcomes) {
        var foreign = foreignProducer(
                append.peer(), append.batch(), append.transactionalId().isPresent());
        if (foreign.isPresent()) {
            append.batch().close();
            outcomes.accept(new AppendResult.NotAppended(new AppendRefusal.InvalidBatch(new BatchCheckResult.Invalid(
                    BatchCheckResult.Reason.WRONG_PRODUCER, foreign.get().getMessage(), List.of()))));
            return;
        }
        memory.take(append.peer(), append.batch().length());
        switch (checkOrRelease(append, Shortage.EXCEED)) {
            case Admission.Refused(var refusal) -> outcomes.accept(new AppendResult.NotAppended(refusal));
            case Admission.Admitted(var checked, var topic) -> {
                var header = RecordBatch.of(append.batch().buffer());
                recompression.pass(
                        checked,
                        Recompression.Target.of(header, topic).filter(_ -> recompresses.getAsBoolean()),
                        batch -> append(batch, batch.append().batch(), outcome -> {
                            batch.memory().release();
                            outcomes.accept(outcome);
                        }));
            }
        }
    }

    /// Returns an error if the batch's producer id has another owner. A batch without a header is refused later.
    public Optional<Problem> foreignProducer(
            Optional<ClientIdentity> peer, ReceivedPayload batch, boolean inTransaction) {
        return authorizer.isOn()
                        && batch.length() >= BatchFormat.HEADER_BYTES
                        && !CopiedMarker.isCopied(RecordBatch.of(batch.buffer()))
                ? foreignProducer(peer, RecordBatch.of(batch.buffer()).producerId(), inTransaction)
                : Optional.empty();
    }

    /// @param peer empty if another broker has already authorized the append
    public Optional<Problem> foreignProducer(Optional<ClientIdentity> peer, long producerId, boolean inTransaction) {
        return peer.flatMap(client -> authorizer.producerRefusal(client, producerId, inTransaction));
    }

    /// Returns the refusal of plain records whose `producer.client_id` this client may not use.
    public Optional<Problem> foreignName(Optional<ClientIdentity> peer, String name) {
        return peer.flatMap(client -> authorizer.producerNameRefusal(client, name));
    }

    /// Returns false for internal topics, except that brokers write to `__delayed`, and a mirror to its state. Each
    /// write of a mirror names its offset.
    ///
    /// @param peer empty if a broker writes, or has validated its client's append
    public static boolean mayWrite(Optional<ClientIdentity> peer, String topic, boolean namesOffset) {
        return !InternalTopics.isReadOnly(topic)
                || (peer.isEmpty() && topic.equals(InternalTopics.DELAYED))
                || (namesOffset && topic.equals(MirrorMark.STATE_TOPIC));
    }

    /// Returns the limits of an append. A broker's transactions may exceed `max.message.bytes` by the headers of a dead
    /// letter, so that each job that fitted its topic fits a dead topic with the same limit.
    ///
    /// @param peer empty if a broker writes, or has validated its client's append
    public static BatchLimits limits(LogConfig config, Optional<ClientIdentity> peer, boolean transactional) {
        var limits = config.batchLimits();
        return peer.isPresent() || !transactional
                ? limits
                : new BatchLimits(
                        IntMath.saturatedAdd(limits.batchBytesMax(), LETTER_HEADER_BYTES_MAX),
                        limits.decompressedBytesMax(),
                        limits.keysRequired());
    }

    /// Whether a batch may go to its partition's leader.
    public sealed interface Admission {
        record Admitted(CheckedBatch batch, TopicSettings.Settings topic) implements Admission {}

        /// The batch was refused, and its buffer has been released.
        record Refused(AppendRefusal refusal) implements Admission {}
    }

    /// Reserves memory for a batch and validates it. The batch is refused if no memory is free.
    ///
    /// It keeps its compression, because a gRPC program may rely on reading back the batches that it has encoded.
    public Admission admit(BatchAppend append) {
        var full = memory.tryAcquire(append.peer(), append.batch().length())
                .limit()
                .map(AppendRefusal.Overloaded::new);
        if (full.isPresent()) {
            append.batch().close();
            refused.note(append.id(), new AppendResult.NotAppended(full.get()));
            return new Admission.Refused(full.get());
        }
        return checkOrRelease(append, Shortage.REFUSE);
    }

    private Admission checkOrRelease(BatchAppend append, Shortage shortage) {
        var bytes = append.batch().length();
        var admission = checkOrRefuse(append, new MemoryShare(memory, append.peer(), bytes, 1), shortage);
        if (admission instanceof Admission.Refused(var refusal)) {
            refused.note(append.id(), new AppendResult.NotAppended(refusal));
            append.batch().close();
            memory.release(append.peer(), bytes);
        }
        return admission;
    }

    /// Turns an unexpected exception into a refusal. Otherwise the batch's memory would leak.
    private Admission checkOrRefuse(BatchAppend append, MemoryShare share, Shortage shortage) {
        try {
            var image = metadata.image();
            return image.topic(append.id().topicId())
                    .filter(topic -> topic.partition(append.id().partition()).isPresent())
                    .map(topic -> !mayWrite(
                                    append.peer(),
                                    topic.name(),
                                    append.expectedBaseOffset().isPresent())
                            ? new Admission.Refused(new AppendRefusal.InternalTopic())
                            : check(append, topic, share, shortage))
                    .orElseGet(() -> new Admission.Refused(new AppendRefusal.UnknownPartition()));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("an append to {} could not be prepared", append.id(), e);
            return new Admission.Refused(new AppendRefusal.Failed());
        }
    }

    /// Returns the time for records that have none.
    public long nowMillis() {
        return partitions.clock().wallMillis();
    }

    /// The machine's own clock counts too: just after a suspension of all nodes, it is right and the cluster's is not.
    static TimestampBounds bounds(LogConfig config, long nowMillis) {
        long ownMillis = System.currentTimeMillis();
        return TimestampBounds.of(config, nowMillis)
                .alsoAt(ClusterClock.agree(ownMillis, nowMillis) ? nowMillis : ownMillis);
    }

    private Admission check(BatchAppend append, TopicImage topic, MemoryShare share, Shortage shortage) {
        var ofTopic = settings.of(topic);
        var config = ofTopic.logConfig();
        long nowMillis = nowMillis();
        var bounds = append.imported() ? TimestampBounds.NONE : bounds(config, nowMillis);
        if (append.peer().isEmpty()) {
            // The forwarding broker has checked the client's timestamps. Its own must pass if a clock is wrong.
            bounds = new TimestampBounds(nowMillis, bounds.beforeMaxMillis(), Long.MAX_VALUE);
        }
        var limits = append.imported()
                ? config.importLimits()
                : limits(config, append.peer(), append.transactionalId().isPresent());
        var bytes = append.batch().buffer();
        var named = SchemaGate.collector(ofTopic, append.peer(), append.transactionalId())
                .filter(_ -> !append.imported());
        var verdict = checks.check(append.peer(), bytes, limits, bounds, shortage, named);
        if (verdict.isEmpty()) {
            return new Admission.Refused(new AppendRefusal.Overloaded(
                    RequestMemory.Room.NODE_FULL.limit().orElseThrow()));
        }
        return switch (verdict.get()) {
            case BatchCheckResult.Invalid invalid -> new Admission.Refused(new AppendRefusal.InvalidBatch(invalid));
            case BatchCheckResult.Valid valid -> {
                var header = RecordBatch.of(bytes);
                boolean isMirrored = append.imported()
                        && config.mirror().isPresent()
                        && Feature.COPIED_TRANSACTIONS.isIn(metadata.image().featureLevel());
                if (!isMirrored
                        && header.isTransactional() != append.transactionalId().isPresent()) {
                    yield new Admission.Refused(new AppendRefusal.Transactional());
                }
                if (header.maxTimestamp() != valid.maxTimestampMillis()) {
                    RecordBatch.stampMaxTimestamp(bytes, bytes.position(), valid.maxTimestampMillis());
                }
                yield new Admission.Admitted(
                        new CheckedBatch(append, topic.name(), valid.offsetCount(), share, named), ofTopic);
            }
        };
    }

    /// Appends an admitted batch, or refuses it if this broker does not lead its partition.
    ///
    /// @param bytes the append's payload, or another reference to it; closed as soon as it is no longer needed
    public void append(CheckedBatch batch, ReceivedPayload bytes, Consumer<AppendResult> outcomes) {
        if (schemas.isOpenFor(batch)) {
            append(batch, bytes, quotaRefusal(batch, bytes), outcomes);
        } else {
            schemas.pass(
                    batch, refusal -> append(batch, bytes, refusal.or(() -> quotaRefusal(batch, bytes)), outcomes));
        }
    }

    private Optional<AppendRefusal> quotaRefusal(CheckedBatch batch, ReceivedPayload bytes) {
        var refusal = quotas.refusal(batch);
        if (refusal.isEmpty() || !batch.append().imported()) {
            return refusal;
        }
        // Without its abort markers and its gap, a failover could not open the topic.
        var header = RecordBatch.of(bytes.buffer());
        boolean hasRecords = !header.isControl() && header.recordCount() > 0;
        return hasRecords && metadata.image().site().appliesQuotas() ? refusal : Optional.empty();
    }

    /// @param obstacle the partition applies it, because only it can recognise a duplicate, which must succeed
    private void append(
            CheckedBatch batch,
            ReceivedPayload bytes,
            Optional<AppendRefusal> obstacle,
            Consumer<AppendResult> outcomes) {
        var append = batch.append();
        var id = append.id();
        if (disk.anyIsFull() && isOnFullDisk(id)) {
            bytes.close();
            var full = new AppendResult.NotAppended(new AppendRefusal.DiskFull(disk.reserveBytes()));
            refused.note(id, full);
            outcomes.accept(full);
            return;
        }
        long length = bytes.length();
        partitions.append(
                id,
                new AppendCommand(
                        bytes,
                        batch.offsetCount(),
                        append.acks(),
                        append.expectedBaseOffset(),
                        Optional.empty(),
                        append.imported(),
                        append.deadlineNanos(),
                        monitor.append(batch.topic(), id, append.peer(), result -> {
                            if (result instanceof AppendResult.Appended) {
                                partitions.traffic().written(id, batch.offsetCount(), length);
                            }
                            results.deliver(id, named(result, append.peer()), outcomes);
                        }),
                        TransactionGate.of(append, transactions, exclusiveTransactions),
                        append.startsAnywhere(),
                        () -> obstacle.or(() -> growth(append))));
    }

    /// Runs in the partition's turn, so that a late attempt cannot pass after its repetition has been refused.
    private Optional<AppendRefusal> growth(BatchAppend append) {
        if (append.partitionsMax().isEmpty()) {
            return Optional.empty();
        }
        var topic = metadata.image().topic(append.id().topicId());
        if (topic.isEmpty()) {
            return Optional.of(new AppendRefusal.UnknownPartition());
        }
        int count = topic.get().partitions().size();
        return count > append.partitionsMax().getAsInt()
                ? Optional.of(new AppendRefusal.MorePartitions(count))
                : Optional.empty();
    }

    /// A log knows the owner of a producer only by the mark in its id.
    private static AppendResult named(AppendResult result, Optional<ClientIdentity> peer) {
        return result instanceof AppendResult.NotAppended(AppendRefusal.Overloaded(var limit)) && peer.isPresent()
                ? new AppendResult.NotAppended(new AppendRefusal.Overloaded(
                        ProducerIdLayout.naming(peer.get().principalName(), limit)))
                : result;
    }

    private boolean isOnFullDisk(TopicPartition id) {
        // If this broker does not lead, or the log is sealed, the append is refused for that reason instead.
        return partitions.view(id).orElse(null) instanceof PartitionView.Leading view
                && !view.log().config().isSealed()
                && disk.isFull(view.log().directory());
    }

    public SchemaGate schemas() {
        return schemas;
    }

    public StorageQuotas quotas() {
        return quotas;
    }

    public HeapAccount account() {
        return partitions.account();
    }

    public RequestMemory memory() {
        return memory;
    }
}
