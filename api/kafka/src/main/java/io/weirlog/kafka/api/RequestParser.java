package io.weirlog.kafka.api;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.requests.AbstractRequest;

/// Parses the body of a request with Kafka's parser, but reads the elements of each [KeyedList] itself.
///
/// Kafka keeps such a list in a hash table with linear probing. Equal or consecutive keys form one cluster, which the
/// table walks again for each element when it grows: 2,000 equal names take seconds. So the elements that are read
/// here hash by identity, while Kafka's parser sees an empty list. Handlers iterate over them, and cannot look one up.
public final class RequestParser extends BoundedReader {
    private static final int NO_LIST = -1;

    private final short version;
    /// Where the next keyed list begins, and the action that reads it and returns the length that Kafka is to see.
    private int listPosition = NO_LIST;
    private IntSupplier onList = () -> 0;

    private RequestParser(ByteBuffer body, short version) {
        super(body);
        this.version = version;
    }

    public static AbstractRequest parse(ApiKeys key, short version, ByteBuffer body) {
        var parser = new RequestParser(body, version);
        Supplier<AbstractRequest> kafka = () -> AbstractRequest.parseRequest(key, version, parser).request;
        return KeyedList.of(key).map(list -> parser.request(key, list, kafka)).orElseGet(kafka);
    }

    /// Copies a parsed request. Kafka's `duplicate` would hash the elements by their keys again.
    static ApiMessage copy(ApiMessage request, short version) {
        if (request instanceof ProduceRequestData produce) {
            return sharingRecords(produce);
        }
        var key = ApiKeys.forId(request.apiKey());
        return KeyedList.of(key).isEmpty()
                ? (ApiMessage) request.duplicate()
                : parse(
                                key,
                                version,
                                MessageUtil.toByteBufferAccessor(request, version)
                                        .buffer())
                        .data();
    }

    private static ProduceRequestData sharingRecords(ProduceRequestData request) {
        var copy = new ProduceRequestData()
                .setTransactionalId(request.transactionalId())
                .setAcks(request.acks())
                .setTimeoutMs(request.timeoutMs());
        for (var topic : request.topicData()) {
            var element = new ProduceRequestData.TopicProduceData() {
                @Override
                public int hashCode() {
                    return System.identityHashCode(this);
                }
            };
            copy.topicData()
                    .add(element.setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitionData(topic.partitionData()));
        }
        return copy;
    }

    @SuppressWarnings("unchecked") // The list belongs to the requests of this key.
    private <P> AbstractRequest request(ApiKeys key, KeyedList<P, ?> list, Supplier<AbstractRequest> kafka) {
        var fills = new ArrayList<Consumer<P>>();
        await(key.messageType.requestSchemas()[version], 0, List.of(list), fills);
        var request = kafka.get();
        fills.forEach(fill -> fill.accept((P) request.data()));
        return request;
    }

    /// Prepares for the first of the lists, in a structure whose field `fromField` begins at the present position.
    ///
    /// @param fills gets the actions that add the elements to the structure, once Kafka has parsed it
    private <P> void await(Schema schema, int fromField, List<KeyedList<P, ?>> lists, List<Consumer<P>> fills) {
        var field = lists.isEmpty() ? null : schema.get(lists.getFirst().field());
        if (field == null) {
            return;
        }
        var ahead = buffer().duplicate();
        int index = fromField;
        while (!schema.get(index).equals(field)) {
            var _ = schema.get(index++).def.type.read(ahead);
        }
        int nextField = index + 1;
        listPosition = ahead.position();
        onList = () -> {
            listPosition = NO_LIST;
            int empty = field.def.type instanceof CompactArrayOf ? 1 : 0;
            int size = (empty == 1 ? readUnsignedVarint() : readInt()) - empty;
            fills.add(elements(
                    lists.getFirst(), (Schema) field.def.type.arrayElementType().orElseThrow(), size));
            await(schema, nextField, lists.subList(1, lists.size()), fills);
            // A negative size means null, which Kafka accepts or refuses.
            return Math.min(size, 0) + empty;
        };
    }

    private <P, E> Consumer<P> elements(KeyedList<P, E> list, Schema schema, int size) {
        var elements = new ArrayList<E>();
        for (int i = 0; i < size; i++) {
            var fills = new ArrayList<Consumer<E>>();
            await(schema, 0, list.nested(), fills);
            var element = list.reader().apply(this, version);
            fills.forEach(fill -> fill.accept(element));
            elements.add(element);
        }
        return parent -> elements.forEach(element -> list.in().apply(parent).add(element));
    }

    @Override
    public int readInt() {
        return buffer().position() == listPosition ? onList.getAsInt() : super.readInt();
    }

    @Override
    public int readUnsignedVarint() {
        return buffer().position() == listPosition ? onList.getAsInt() : super.readUnsignedVarint();
    }
}
