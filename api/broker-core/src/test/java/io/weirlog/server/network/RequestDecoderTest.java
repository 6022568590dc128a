package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
    private static final int MESSAGES_MAX = 100_000;

    private final RequestDecoder readable = new RequestDecoder(1);

    private <Q> Q parse(MethodDescriptor<Q, ?> method, byte[] request) {
        var service = switch (String.valueOf(method.getServiceName())) {
            case ConsumerServiceGrpc.SERVICE_NAME -> new ConsumerServiceGrpc.ConsumerServiceImplBase() {}.bindService();
            case ClusterServiceGrpc.SERVICE_NAME -> new ClusterServiceGrpc.ClusterServiceImplBase() {}.bindService();
            case TransactionServiceGrpc.SERVICE_NAME ->
                new TransactionServiceGrpc.TransactionServiceImplBase() {}.bindService();
            default -> new ProducerServiceGrpc.ProducerServiceImplBase() {}.bindService();
        };
        @SuppressWarnings("unchecked")
        var guarded = (MethodDescriptor<Q, ?>)
                readable.guarded(service).getMethod(method.getFullMethodName()).getMethodDescriptor();
        return guarded.parseRequest(new ByteArrayInputStream(request));
    }

    @Test
    void whatHasAsManyPartsAsItMayIsRead() {
        var partitions = Collections.nCopies(MESSAGES_MAX, FetchPartition.getDefaultInstance());
        var request = FetchRequest.newBuilder().addAllPartitions(partitions).build();
        assertEquals(request, parse(ConsumerServiceGrpc.getFetchMethod(), request.toByteArray()));
        var tooMany = request.toBuilder().addPartitions(FetchPartition.getDefaultInstance());
        refused(ConsumerServiceGrpc.getFetchMethod(), tooMany.build().toByteArray());
    }

    @Test
    void partsOfPartsCountToo() {
        var record =
                Record.newBuilder().setValue(ByteString.copyFromUtf8("a value")).build();
        // The list is a part by itself.
        var records = RecordList.newBuilder().addAllRecords(Collections.nCopies(MESSAGES_MAX - 1, record));
        var request = AppendRequest.newBuilder().setRecords(records).build();
        assertEquals(request, parse(ProducerServiceGrpc.getAppendMethod(), request.toByteArray()));
        refused(
                ProducerServiceGrpc.getAppendMethod(),
                AppendRequest.newBuilder()
                        .setRecords(records.addRecords(record))
                        .build()
                        .toByteArray());
    }

    /// They are kept, each in an object.
    @Test
    void fieldsThatNobodyKnowsCountToo() {
        var request = new byte[3 * (MESSAGES_MAX + 1)];
        for (int i = 0; i < request.length; i += 3) {
            // Field 100, a number: 0.
            request[i] = (byte) 0xa0;
            request[i + 1] = 6;
        }
        refused(ConsumerServiceGrpc.getFetchMethod(), request);
        parse(ConsumerServiceGrpc.getFetchMethod(), Arrays.copyOf(request, 3 * MESSAGES_MAX));
    }

    @Test
    void eachStringOfAListCounts() {
        var method = ClusterServiceGrpc.getDescribeClusterMethod();
        var request = DescribeClusterRequest.newBuilder().addAllTopics(Collections.nCopies(MESSAGES_MAX, "t"));
        assertEquals(request.build(), parse(method, request.build().toByteArray()));
        refused(method, request.addTopics("t").build().toByteArray());
    }

    @Test
    void aFullWriteHasRoomForItsReceipts() {
        var method = TransactionServiceGrpc.getWriteMethod();
        var request = WriteRequest.newBuilder();
        request.addRecordsBuilder().addAllRecords(Collections.nCopies(MESSAGES_MAX - 2, Record.getDefaultInstance()));
        request.getReceiptsBuilder().addAllDone(Collections.nCopies(10_000, ByteString.EMPTY));
        assertEquals(request.build(), parse(method, request.build().toByteArray()));
        request.getReceiptsBuilder().addDone(ByteString.EMPTY);
        refused(method, request.build().toByteArray());
    }

    @Test
    void knownFieldsWithAnotherWireTypeCount() {
        refused(ProducerServiceGrpc.getAppendMethod(), tooManyNumbersAsTopic().toByteArray());
    }

    @Test
    void theFieldsOfAnUnknownGroupCount() {
        var group = UnknownFieldSet.Field.newBuilder()
                .addGroup(tooManyNumbersAsTopic())
                .build();
        refused(
                ProducerServiceGrpc.getAppendMethod(),
                UnknownFieldSet.newBuilder().addField(100, group).build().toByteArray());
    }

    private static UnknownFieldSet tooManyNumbersAsTopic() {
        var numbers = UnknownFieldSet.Field.newBuilder();
        Collections.nCopies(MESSAGES_MAX + 1, 1_000L).forEach(numbers::addVarint);
        return UnknownFieldSet.newBuilder()
                .addField(AppendRequest.TOPIC_FIELD_NUMBER, numbers.build())
                .build();
    }

    private void refused(MethodDescriptor<?, ?> method, byte[] request) {
        var refusal = assertThrows(StatusRuntimeException.class, () -> parse(method, request));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
    }
}
