package io.weirlog.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.command.ElectionResult;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.storage.v1.BatchRecord;
import io.weirlog.storage.v1.BrokerRegisteredRecord;
import io.weirlog.storage.v1.DoneRecord;
import io.weirlog.storage.v1.ItemResultRecord;
import io.weirlog.storage.v1.LeadersElectedRecord;
import io.weirlog.storage.v1.ProducerIdsAllocatedRecord;
import io.weirlog.storage.v1.RejectedRecord;
import io.weirlog.storage.v1.ReplyRecord;
import io.weirlog.storage.v1.TopicCreatedRecord;
import io.weirlog.storage.v1.TopicDeletedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/// Encodes the state machine's replies as `ReplyRecord` of `weirlog.storage.v1`.
public final class ReplyCodec {
    private static final StoredEnum<RejectReason, io.weirlog.storage.v1.RejectReason> REASONS =
            new StoredEnum<>(RejectReason.class, io.weirlog.storage.v1.RejectReason.class, "REJECT_REASON_");
    private static final StoredEnum<ElectionResult, io.weirlog.storage.v1.ElectionResult> RESULTS =
            new StoredEnum<>(ElectionResult.class, io.weirlog.storage.v1.ElectionResult.class, "ELECTION_RESULT_");

    private ReplyCodec() {}

    public static byte[] encode(MetadataReply reply) {
        return record(reply).toByteArray();
    }

    /// @throws MalformedRecordException if the bytes are damaged or hold a reply that this version does not know
    public static MetadataReply decode(ByteBuffer bytes) throws MalformedRecordException {
        try {
            return reply(ReplyRecord.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedRecordException("no metadata reply", e);
        }
    }

    public static ReplyRecord record(MetadataReply reply) {
        var record = ReplyRecord.newBuilder();
        switch (reply) {
            case MetadataReply.TopicCreated(var id, var index) ->
                record.setTopicCreated(TopicCreatedRecord.newBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .setIndex(index));
            case MetadataReply.TopicDeleted(var id, var index) ->
                record.setTopicDeleted(TopicDeletedRecord.newBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .setIndex(index));
            case MetadataReply.BrokerRegistered(var epoch, var index) ->
                record.setBrokerRegistered(BrokerRegisteredRecord.newBuilder()
                        .setBrokerEpoch(epoch.value())
                        .setIndex(index));
            case MetadataReply.IsrAltered altered -> record.setIsrAltered(IsrCodec.encoded(altered));
            case MetadataReply.LeadersElected elected -> record.setLeadersElected(encoded(elected));
            case MetadataReply.ProducerIdsAllocated(var first, var count, var index) ->
                record.setProducerIdsAllocated(ProducerIdsAllocatedRecord.newBuilder()
                        .setFirst(first)
                        .setCount(count)
                        .setIndex(index));
            case MetadataReply.Done(var index) ->
                record.setDone(DoneRecord.newBuilder().setIndex(index));
            case MetadataReply.Batch batch -> record.setBatch(encoded(batch));
            case MetadataReply.Rejected(var reason, var message) -> record.setRejected(rejected(reason, message));
        }
        return record.build();
    }

    public static MetadataReply reply(ReplyRecord record) throws MalformedRecordException {
        return switch (record.getReplyCase()) {
            case TOPIC_CREATED ->
                new MetadataReply.TopicCreated(
                        Fields.topicId(record.getTopicCreated().getTopicId()),
                        record.getTopicCreated().getIndex());
            case TOPIC_DELETED ->
                new MetadataReply.TopicDeleted(
                        Fields.topicId(record.getTopicDeleted().getTopicId()),
                        record.getTopicDeleted().getIndex());
            case BROKER_REGISTERED ->
                new MetadataReply.BrokerRegistered(
                        new BrokerEpoch(record.getBrokerRegistered().getBrokerEpoch()),
                        record.getBrokerRegistered().getIndex());
            case ISR_ALTERED -> IsrCodec.decoded(record.getIsrAltered());
            case LEADERS_ELECTED -> decoded(record.getLeadersElected());
            case PRODUCER_IDS_ALLOCATED ->
                new MetadataReply.ProducerIdsAllocated(
                        record.getProducerIdsAllocated().getFirst(),
                        record.getProducerIdsAllocated().getCount(),
                        record.getProducerIdsAllocated().getIndex());
            case DONE -> new MetadataReply.Done(record.getDone().getIndex());
            case BATCH -> decoded(record.getBatch());
            case REJECTED ->
                new MetadataReply.Rejected(
                        REASONS.constant(record.getRejected().getReason()),
                        record.getRejected().getMessage());
            case REPLY_NOT_SET -> throw new MalformedRecordException("no known metadata reply");
        };
    }

    private static RejectedRecord rejected(RejectReason reason, String message) {
        return RejectedRecord.newBuilder()
                .setReason(REASONS.stored(reason))
                .setMessage(message)
                .build();
    }

    private static BatchRecord encoded(MetadataReply.Batch reply) {
        var record = BatchRecord.newBuilder().setIndex(reply.index());
        for (var result : reply.results()) {
            var item = ItemResultRecord.newBuilder();
            if (result instanceof ItemResult.Refused(var reason, var message)) {
                item.setRefused(rejected(reason, message));
            }
            record.addResults(item);
        }
        return record.build();
    }

    private static MetadataReply decoded(BatchRecord record) throws MalformedRecordException {
        var results = new ArrayList<ItemResult>(record.getResultsCount());
        for (var item : record.getResultsList()) {
            results.add(
                    item.hasRefused()
                            ? new ItemResult.Refused(
                                    REASONS.constant(item.getRefused().getReason()),
                                    item.getRefused().getMessage())
                            : new ItemResult.Accepted());
        }
        return new MetadataReply.Batch(results, record.getIndex());
    }

    private static LeadersElectedRecord encoded(MetadataReply.LeadersElected reply) {
        var record = LeadersElectedRecord.newBuilder().setIndex(reply.index());
        for (var result : reply.results()) {
            record.addResults(RESULTS.stored(result));
        }
        return record.build();
    }

    private static MetadataReply decoded(LeadersElectedRecord record) throws MalformedRecordException {
        var results = Fields.list(record.getResultsList(), RESULTS::constant);
        return new MetadataReply.LeadersElected(results, record.getIndex());
    }
}
