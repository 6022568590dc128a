package io.weirlog.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartitionCollection;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartitionCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's own parser needs minutes for this many partitions.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequestParserTest {
    private static final int PARTITIONS = 150_000;

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void aShareFetchOfManyPartitions(short version) {
        var topic =
                new FetchTopic().setTopicId(new Uuid(1, 2)).setPartitions(new FetchPartitionCollection(PARTITIONS + 1));
        for (int number = 0; number < PARTITIONS; number++) {
            topic.partitions().add(new FetchPartition().setPartitionIndex(number));
        }
        var request = new ShareFetchRequestData()
                .setMemberId("m")
                .setShareSessionEpoch(3)
                .setMaxWaitMs(4)
                .setMinBytes(5)
                .setMaxBytes(6)
                .setMaxRecords(7)
                .setBatchSize(8)
                .setShareAcquireMode((byte) 1)
                .setForgottenTopicsData(List.of(new ForgottenTopic().setPartitions(List.of(9))));
        request.topics().add(topic);
        assertParsed(request, version, topic.unknownTaggedFields());
    }

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void anAcknowledgementOfManyPartitions(short version) {
        var topic = new AcknowledgeTopic().setPartitions(new AcknowledgePartitionCollection(PARTITIONS + 1));
        for (int number = 0; number < PARTITIONS; number++) {
            topic.partitions().add(new AcknowledgePartition().setPartitionIndex(number));
        }
        var request = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(3)
                .setIsRenewAck(version == 2);
        request.topics().add(topic);
        assertParsed(request, version, topic.unknownTaggedFields());
    }

    private static void assertParsed(ApiMessage request, short version, List<RawTaggedField> ofTopic) {
        var key = ApiKeys.forId(request.apiKey());
        var plain = MessageUtil.toByteBufferAccessor(request, version).buffer();
        ofTopic.add(new RawTaggedField(5, new byte[] {1, 2, 3}));
        var tagged = MessageUtil.toByteBufferAccessor(request, version).buffer();
        var parsed = RequestParser.parse(key, version, tagged).data();

        assertEquals(0, tagged.remaining());
        assertEquals(
                tagged.rewind(),
                MessageUtil.toByteBufferAccessor(parsed, version).buffer());
        assertThrows(RuntimeException.class, () -> RequestParser.parse(key, version, plain.limit(60)));
    }

    @Test
    void noListOfAnyRequestHashesByKeysThatTheClientRepeats() throws ReflectiveOperationException {
        var unserved = Set.of(
                ApiKeys.UPDATE_FEATURES,
                ApiKeys.ADD_RAFT_VOTER,
                ApiKeys.UPDATE_RAFT_VOTER,
                ApiKeys.BEGIN_QUORUM_EPOCH,
                ApiKeys.END_QUORUM_EPOCH,
                ApiKeys.BROKER_REGISTRATION,
                ApiKeys.CONTROLLER_REGISTRATION);
        for (var key : EnumSet.complementOf(EnumSet.copyOf(unserved))) {
            // Only Kafka's brokers send the later versions of this request.
            int last = key == ApiKeys.ADD_PARTITIONS_TO_TXN ? 3 : key.latestVersion(false);
            for (short version = key.oldestVersion(); version <= last; version++) {
                var struct = (Struct) twiceEach(key.messageType.requestSchemas()[version]);
                var bytes = ByteBuffer.allocate(struct.sizeOf());
                struct.writeTo(bytes);
                var plain = key.messageType.newRequest();
                plain.read(new ByteBufferAccessor(bytes.flip()), version);
                if (key.messageType.listeners().contains(ListenerType.BROKER)) {
                    assertFailsAsInKafka(key, version, bytes);
                }
                if (hasKeyedList(plain)) {
                    var expected = AbstractRequest.parseRequest(key, version, new ByteBufferAccessor(bytes.rewind()))
                            .request
                            .data();
                    var parsed =
                            RequestParser.parse(key, version, bytes.rewind()).data();
                    for (var request : List.of(parsed, RequestParser.copy(parsed, version))) {
                        assertEquals(expected.toString(), request.toString());
                        assertFalse(hasKeyedList(request), key + " " + version);
                    }
                }
            }
        }
    }

    private static void assertFailsAsInKafka(ApiKeys key, short version, ByteBuffer bytes)
            throws ReflectiveOperationException {
        var error = Errors.POLICY_VIOLATION.exception("too many");
        var request = AbstractRequest.parseRequest(key, version, new ByteBufferAccessor(bytes.rewind())).request;
        var expected = request.getErrorResponse(error).data();
        var answer = Objects.requireNonNull(ErrorResponses.of(request, error));
        assertEquals(expected.toString(), answer.toString());
        // Kafka merges the mentions of a topic in this answer.
        assertFalse(key != ApiKeys.PRODUCE && hasKeyedList(answer), key + " " + version);
    }

    @Test
    void aRequestWithTooManyTopicsIsRefusedQuicklyAlthoughTheyHaveNoNames() {
        var data = new DeleteTopicsRequestData();
        for (int i = 0; i < 20_000; i++) {
            data.topics().add(new DeleteTopicState().setTopicId(new Uuid(1, i)));
        }
        var request = new DeleteTopicsRequest.Builder(data).build();
        var answer = (DeleteTopicsResponseData) ErrorResponses.of(request, Errors.POLICY_VIOLATION.exception());
        assertEquals(20_000, Objects.requireNonNull(answer).responses().size());
    }

    /// Returns a value of the type in which each list has the same element twice.
    private static Object twiceEach(Type type) {
        if (type instanceof Schema schema) {
            var struct = new Struct(schema);
            for (var field : schema.fields()) {
                struct.set(field, twiceEach(field.def.type));
            }
            return struct;
        }
        if (type.isArray()) {
            var element = twiceEach(type.arrayElementType().orElseThrow());
            return new Object[] {element, element};
        }
        var samples = List.<Object>of(
                "t",
                (byte) 1,
                (short) 1,
                1,
                1L,
                1.0,
                true,
                new Uuid(1, 2),
                MemoryRecords.EMPTY,
                ByteBuffer.allocate(0),
                new TreeMap<Integer, Object>());
        return samples.stream()
                .filter(sample -> accepts(type, sample))
                .findFirst()
                .orElseThrow();
    }

    private static boolean accepts(Type type, Object value) {
        try {
            type.write(ByteBuffer.allocate(type.sizeOf(type.validate(value))), value);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static boolean hasKeyedList(Object message) throws ReflectiveOperationException {
        var type = message.getClass().isAnonymousClass() ? message.getClass().getSuperclass() : message.getClass();
        for (var field : type.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(message) instanceof Collection<?> list) {
                for (var element : list) {
                    if ((list instanceof ImplicitLinkedHashCollection<?>
                                    && element.hashCode() != System.identityHashCode(element))
                            || (element instanceof Message && hasKeyedList(element))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
