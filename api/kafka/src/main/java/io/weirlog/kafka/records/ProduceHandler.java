package io.weirlog.kafka.records;

import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.BatchAppend;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceResponse;

/// Appends the batches of a request. They stay in the memory in which the request arrived.
public final class ProduceHandler extends BrokerHandler<ProduceRequestData, ProduceResponseData> {
    private static final int TIMEOUT_MILLIS_DEFAULT = 30_000;
    private static final int TIMEOUT_MILLIS_MAX = 3_600_000;
    private static final long UNKNOWN_OFFSET = -1;
    /// From this version on a batch makes its partition a part of the transaction. Before, AddPartitionsToTxn does.
    private static final int JOINS_SINCE = 12;

    private final BatchAppends appends;
    private final ReplicationClock clock;
    private final int batchBytesMax;
    private final InvalidBatchLog invalid = new InvalidBatchLog();
    private final FirstBatches firstBatches = new FirstBatches();

    /// The options that all batches of a request share.
    private record AppendOptions(Acks acks, long deadlineNanos, Optional<String> transactionalId) {
        /// As in Kafka, a batch says itself whether it belongs to the request's transaction. Such a batch waits for
        /// its replicas even with `acks=1`, or the transaction could be committed without it.
        AppendOptions forBatch(ByteBuffer batch) {
            if (transactionalId.isEmpty()) {
                return this;
            }
            return sequenced(batch).filter(RecordBatch::isTransactional).isPresent()
                    ? new AppendOptions(acks == Acks.LEADER ? Acks.ALL : acks, deadlineNanos, transactionalId)
                    : new AppendOptions(acks, deadlineNanos, Optional.empty());
        }
    }

    public ProduceHandler(ServedBroker broker) {
        super(broker, ApiKeys.PRODUCE, 3, 13, (data, _) -> new ProduceResponse(data));
        declares(Operation.WRITE, ResourceType.TOPIC);
        declares(Operation.WRITE, ResourceType.TRANSACTIONAL_ID);
        this.appends = broker.entries().appends();
        this.clock = broker.dependencies().clock();
        this.batchBytesMax = batchBytesMax(broker.config());
    }

    /// Returns the broker's batch size limit, which applies in addition to the topic's. The limit is
    /// `max.request.bytes` if an operator has set it.
    private static int batchBytesMax(NodeConfig config) {
        var isSet = config.settings().stream()
                .anyMatch(setting -> setting.key().equals(RequestKeys.MAX_REQUEST_BYTES.name())
                        && !(setting.origin() instanceof ConfigOrigin.Default));
        return isSet ? config.limits().maxRequestBytes() : Integer.MAX_VALUE;
    }

    /// librdkafka sends nothing compressed to a broker that does not announce version 0 (KAFKA-18659).
    @Override
    public int announcedMinVersion() {
        return 0;
    }

    @Override
    public Pipelining pipelining() {
        return Pipelining.PIPELINED;
    }

    @Override
    protected CompletableFuture<Reply> authorize(ProduceRequestData request, RequestContext context) {
        var authorizer = context.authorizer();
        if (request.transactionalId() != null) {
            authorizer.require(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
        }
        return filterItems(
                request,
                context,
                ProduceRequestData::topicData,
                topic -> partitions.errorFor(authorizer, Operation.WRITE, topic.topicId(), topic.name()),
                ProduceResponseData::responses,
                ProduceHandler::denied,
                allowed -> handle(allowed, context));
    }

    private static TopicProduceResponse denied(TopicProduceData topic, short error) {
        return ResponseEntries.produced()
                .setTopicId(topic.topicId())
                .setName(topic.name())
                .setPartitionResponses(topic.partitionData().stream()
                        .map(partition -> new PartitionProduceResponse()
                                .setIndex(partition.index())
                                .setBaseOffset(UNKNOWN_OFFSET)
                                .setErrorCode(error))
                        .toList());
    }

    /// Allocates nothing, since this API is frequent.
    @Override
    public Errors firstError(ApiMessage response, short version) {
        for (var topic : asResponse(response).responses()) {
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    return Errors.forCode(partition.errorCode());
                }
            }
        }
        return Errors.NONE;
    }

    @Override
    protected CompletableFuture<Reply> handle(ProduceRequestData request, RequestContext context) {
        var acks = acks(request.acks());
        // No transaction has the empty id, so it stands for none.
        var transactionalId = Optional.ofNullable(request.transactionalId()).filter(id -> !id.isEmpty());
        var answer = new PendingProduce(partitions, cluster, invalid, acks, context, transactionalId.isPresent());
        var deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis(acks, request.timeoutMs()));
        var options = new AppendOptions(acks, deadlineNanos, transactionalId);
        for (var topic : request.topicData()) {
            var named = partitions.topic(topic.topicId(), topic.name());
            var entry = ResponseEntries.produced()
                    .setTopicId(topic.topicId())
                    .setName(named.found().map(TopicImage::name).orElse(topic.name()));
            answer.add(entry);
            for (var data : topic.partitionData()) {
                var response =
                        new PartitionProduceResponse().setIndex(data.index()).setBaseOffset(UNKNOWN_OFFSET);
                entry.partitionResponses().add(response);
                var id = named.partition(data.index());
                var asked = new FirstBatches.Partition(topic.topicId(), topic.name(), data.index());
                if (id.isEmpty()) {
                    response.setErrorCode(named.unknown().code());
                    awaitIfFirst(asked, bytes(data));
                } else {
                    var batch = bytes(data);
                    offer(
                            id.get(),
                            asked,
                            batch,
                            options.forBatch(batch),
                            context,
                            answer.expect(entry.name(), id.get(), response));
                }
            }
        }
        return answer.whole();
    }

    /// As with Kafka's brokers, the client's timeout counts for replication only: an append that does not wait for
    /// replicas is not refused for it.
    private static int timeoutMillis(Acks acks, int wanted) {
        var given = wanted <= 0 ? TIMEOUT_MILLIS_DEFAULT : Math.min(wanted, TIMEOUT_MILLIS_MAX);
        return acks == Acks.ALL ? given : Math.max(given, TIMEOUT_MILLIS_DEFAULT);
    }

    private static Acks acks(short acks) {
        return switch (acks) {
            case -1 -> Acks.ALL;
            case 0 -> Acks.NONE;
            case 1 -> Acks.LEADER;
            default -> throw Errors.INVALID_REQUIRED_ACKS.exception("acks are -1, 0 or 1, not " + acks);
        };
    }

    private static ByteBuffer bytes(PartitionProduceData data) {
        return (data.records() instanceof MemoryRecords records ? records : MemoryRecords.EMPTY).buffer();
    }

    /// The header of a batch that has a producer.
    private static Optional<RecordBatch> sequenced(ByteBuffer batch) {
        return batch.remaining() < BatchFormat.HEADER_BYTES
                ? Optional.empty()
                : Optional.of(RecordBatch.of(batch)).filter(RecordBatch::hasProducer);
    }

    /// Remembers a first batch for a partition that this broker does not know yet, because the producer will retry it.
    private void awaitIfFirst(FirstBatches.Partition unknown, ByteBuffer batch) {
        if (unknown.topic().length() <= MetadataLimits.TOPIC_NAME_CHARS_MAX) {
            sequenced(batch)
                    .filter(header -> header.baseSequence() == 0)
                    .ifPresent(header -> firstBatches.arrived(unknown, header, clock.nanoTime()));
        }
    }

    /// Appends the bytes if they are exactly one batch. A truncated batch is rejected later, by the usual validation.
    private void offer(
            TopicPartition id,
            FirstBatches.Partition asked,
            ByteBuffer bytes,
            AppendOptions options,
            RequestContext context,
            PendingProduce.Expected expected) {
        if (isOldFormat(bytes)) {
            expected.rejected(
                    Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                    "the message formats before Kafka 0.11 (magic 0 and 1) are not supported, only magic 2 is");
        } else if (!bytes.hasRemaining() || isSeveral(bytes)) {
            expected.rejected(Errors.INVALID_RECORD, "a request must have exactly one batch for each partition");
        } else if (bytes.remaining() > batchBytesMax) {
            expected.rejected(
                    Errors.MESSAGE_TOO_LARGE,
                    "the batch has " + bytes.remaining() + " bytes, max.request.bytes is " + batchBytesMax);
        } else if (options.transactionalId().isPresent() && options.acks() == Acks.NONE) {
            expected.rejected(
                    Errors.INVALID_REQUIRED_ACKS,
                    "with acks=0 a transaction could be committed without its records: use acks=all");
        } else {
            append(id, asked, bytes, options, context, expected);
        }
    }

    /// All formats have their magic byte at the same place. It is checked first, because old messages look like
    /// several batches, or like one that is cut short, which producers would send again.
    private static boolean isOldFormat(ByteBuffer bytes) {
        return bytes.remaining() > BatchFormat.MAGIC_AT
                && Byte.toUnsignedInt(bytes.get(bytes.position() + BatchFormat.MAGIC_AT)) < BatchFormat.MAGIC;
    }

    private static boolean isSeveral(ByteBuffer bytes) {
        return bytes.remaining() >= BatchFormat.PREFIX_BYTES
                && bytes.getInt(bytes.position() + BatchFormat.LENGTH_AT)
                        < bytes.remaining() - BatchFormat.PREFIX_BYTES;
    }

    private void append(
            TopicPartition id,
            FirstBatches.Partition asked,
            ByteBuffer batch,
            AppendOptions options,
            RequestContext context,
            PendingProduce.Expected expected) {
        var joins = context.version() >= JOINS_SINCE;
        Consumer<AppendResult> outcomes = expected::complete;
        var startsAnywhere = false;
        var sequenced = sequenced(batch);
        if (sequenced.isPresent()) {
            var header = sequenced.get();
            if (header.baseSequence() == 0) {
                outcomes = firstBatches.arrived(asked, header, clock.nanoTime()).andThen(outcomes);
            } else {
                // A producer whose batches join their transaction begins each transaction at sequence 0.
                startsAnywhere = !(joins && header.isTransactional())
                        && !firstBatches.isAwaited(asked, header, clock.nanoTime());
            }
        }
        context.frame().retain();
        var payload = ReceivedPayload.of(batch, context.frame()::release);
        appends.admitAndAppend(
                new BatchAppend(
                        id,
                        payload,
                        options.acks(),
                        Optional.empty(),
                        OptionalInt.empty(),
                        false,
                        options.deadlineNanos(),
                        Optional.of(context.client()),
                        options.transactionalId(),
                        joins,
                        startsAnywhere),
                outcomes);
    }
}
