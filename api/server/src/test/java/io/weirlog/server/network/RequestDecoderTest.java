package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
    private static final int MESSAGES_MAX = 100_000;

    private final RequestDecoder readable = new RequestDecoder(1);

    private <Q> Q parse(MethodDescriptor<Q, ?> method, byte[] request) {
        var service = method == ConsumerServiceGrpc.getFetchMethod()
                ? new ConsumerServiceGrpc.ConsumerServiceImplBase() {}.bindService()
                : new ProducerServiceGrpc.ProducerServiceImplBase() {}.bindService();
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

    private void refused(MethodDescriptor<?, ?> method, byte[] request) {
        var refusal = assertThrows(StatusRuntimeException.class, () -> parse(method, request));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
    }
}
