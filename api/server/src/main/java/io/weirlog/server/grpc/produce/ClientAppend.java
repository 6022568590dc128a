package io.weirlog.server.grpc.produce;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.BatchAppend;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Compression;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceivedPayload;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// An append as a client requested it, by `Append` or `Produce`. It has not been validated.
///
/// @param topicId empty if the client gave none
/// @param timeout the default instance if the client gave none
/// @param imported whether the batch keeps the offsets that it had in another log
/// @param transactionalId empty text for none
/// @param records the plain form, if the client sent that
/// @param batch the encoded form, if the client sent that; owned by this object
record ClientAppend(
        String topic,
        ByteString topicId,
        OptionalInt partition,
        Acks acks,
        Duration timeout,
        OptionalLong expectedBaseOffset,
        OptionalInt partitionsMax,
        boolean imported,
        Compression compression,
        Routing routing,
        Optional<ProducerSequence> producer,
        String transactionalId,
        Optional<RecordList> records,
        Optional<ReceivedPayload> batch) {
    private static final long DEFAULT_TIMEOUT_NANOS = 30_000_000_000L;
    private static final long TIMEOUT_SECONDS_MAX = 3600;

    static ClientAppend of(Framed<AppendRequest> framed) {
        var request = framed.message();
        return new ClientAppend(
                request.getTopic(),
                request.getTopicId(),
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty(),
                request.getAcks(),
                request.getTimeout(),
                request.hasExpectedBaseOffset()
                        ? OptionalLong.of(request.getExpectedBaseOffset())
                        : OptionalLong.empty(),
                request.hasMaxPartitions() ? OptionalInt.of(request.getMaxPartitions()) : OptionalInt.empty(),
                request.getImported(),
                request.getCompression(),
                request.getRouting(),
                request.hasProducer() ? Optional.of(request.getProducer()) : Optional.empty(),
                request.getTransactionalId(),
                request.hasRecords() ? Optional.of(request.getRecords()) : Optional.empty(),
                batch(framed.payload()));
    }

    /// @param topic the topic's name, resolved from the stream's aliases if the request gives only an alias
    /// @param defaults what the stream's first message set for all appends
    static ClientAppend of(ProduceAppend request, Payload payload, String topic, ProduceInitial defaults) {
        return new ClientAppend(
                topic,
                request.getTopicId(),
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty(),
                request.getAcks() == Acks.ACKS_UNSPECIFIED ? defaults.getAcks() : request.getAcks(),
                request.hasTimeout() ? request.getTimeout() : defaults.getTimeout(),
                request.hasExpectedBaseOffset()
                        ? OptionalLong.of(request.getExpectedBaseOffset())
                        : OptionalLong.empty(),
                request.hasMaxPartitions() ? OptionalInt.of(request.getMaxPartitions()) : OptionalInt.empty(),
                request.getImported(),
                request.getCompression(),
                request.getRouting() == Routing.ROUTING_UNSPECIFIED ? defaults.getRouting() : request.getRouting(),
                request.hasProducer() ? Optional.of(request.getProducer()) : Optional.empty(),
                request.getTransactionalId(),
                request.hasRecords() ? Optional.of(request.getRecords()) : Optional.empty(),
                batch(payload));
    }

    private static Optional<ReceivedPayload> batch(Payload payload) {
        return payload instanceof ReceivedPayload received && !payload.isEmpty()
                ? Optional.of(received)
                : Optional.empty();
    }

    /// Returns the first validation error that does not depend on the topic, if any.
    Optional<Problem> mistake() {
        String message = null;
        if (batch.isEmpty() && records.isEmpty()) {
            message = "the request carries neither `records` nor a `batch`";
        } else if (batch.isPresent() && records.isPresent()) {
            message = "the request carries both `records` and a `batch`: choose one";
        } else if (batch.isPresent() && partition.isEmpty()) {
            message = "an encoded batch needs a `partition`: only plain records can be distributed by the broker";
        } else if (records.isPresent() && records.get().getRecordsCount() == 0) {
            message = "`records` has no records";
        } else if (expectedBaseOffset.isPresent() && partition.isEmpty()) {
            message = "`expected_base_offset` needs a `partition`";
        } else if (expectedBaseOffset.isPresent() && expectedBaseOffset.getAsLong() < 0) {
            message = "`expected_base_offset` is negative: " + expectedBaseOffset.getAsLong();
        } else if (imported && (batch.isEmpty() || expectedBaseOffset.isEmpty())) {
            message = "an `imported` append needs a `batch`, and its first offset as `expected_base_offset`";
        } else if (imported && isTransactional()) {
            message = "an `imported` append is in no transaction: leave `transactional_id` out";
        } else if (timeout.getSeconds() < 0 || timeout.getSeconds() > TIMEOUT_SECONDS_MAX) {
            message =
                    "`timeout` must be between 0 and " + TIMEOUT_SECONDS_MAX + " s, not " + timeout.getSeconds() + " s";
        } else if (isTransactional() && (acks == Acks.ACKS_NONE || acks == Acks.ACKS_LEADER)) {
            message = "a transaction needs `acks` ALL: else it could be committed without these records";
        } else if (isTransactional() && records.isPresent() && !hasProducerId()) {
            message = "records of a transaction need `producer`, with its `producer_id`";
        } else if (producer.isPresent()) {
            message = producerMistake(producer.get());
        }
        return Optional.ofNullable(message).map(ServerProblems::invalidRequest);
    }

    boolean isTransactional() {
        return !transactionalId.isEmpty();
    }

    private boolean hasProducerId() {
        return producer.filter(given -> given.getClientId().isEmpty()).isPresent();
    }

    private @Nullable String producerMistake(ProducerSequence given) {
        if (batch.isPresent()) {
            return "an encoded batch carries its producer's numbers itself: leave `producer` out of the request";
        }
        return partition.isEmpty()
                ? "`producer` needs a `partition`: each partition has a sequence of its own, and records that the"
                        + " broker distributes have none"
                : Sequence.mistake(given).orElse(null);
    }

    /// Builds the append of one batch to one partition. The request must have passed validation.
    BatchAppend append(TopicPartition id, ReceivedPayload bytes, Optional<ClientIdentity> peer) {
        var timeoutNanos = timeout.getSeconds() * 1_000_000_000L + timeout.getNanos();
        return new BatchAppend(
                id,
                bytes,
                switch (acks) {
                    case ACKS_NONE -> io.weirlog.replication.append.Acks.NONE;
                    case ACKS_LEADER -> io.weirlog.replication.append.Acks.LEADER;
                    case ACKS_ALL, ACKS_UNSPECIFIED, UNRECOGNIZED -> io.weirlog.replication.append.Acks.ALL;
                },
                expectedBaseOffset.isPresent()
                        ? Optional.of(new Offset(expectedBaseOffset.getAsLong()))
                        : Optional.empty(),
                partitionsMax,
                imported,
                System.nanoTime() + (timeoutNanos == 0 ? DEFAULT_TIMEOUT_NANOS : timeoutNanos),
                peer,
                isTransactional() ? Optional.of(transactionalId) : Optional.empty(),
                true,
                false);
    }

    /// Returns the size of the records or the batch that this append holds in memory.
    long sizeBytes() {
        return (long) records.map(RecordList::getSerializedSize).orElse(0)
                + batch.map(ReceivedPayload::length).orElse(0);
    }

    void close() {
        batch.ifPresent(ReceivedPayload::close);
    }
}
