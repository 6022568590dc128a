package io.weirlog.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.WorkRange;
import io.weirlog.v1.WorkRequest;
import io.weirlog.v1.WorkResponse;
import java.util.List;

/// The methods that carry records, with marshallers that keep record batches out of protobuf objects. On the wire they
/// are the methods of the generated stubs.
public final class DataPlane {
    private static final FramedLayout<AppendRequest> APPEND =
            FramedLayout.flat(AppendRequest.parser(), AppendRequest.BATCH_FIELD_NUMBER);
    private static final FramedLayout<ProduceRequest> PRODUCE = FramedLayout.nested(
            ProduceRequest.parser(),
            ProduceRequest.APPEND_FIELD_NUMBER,
            ProduceAppend.BATCH_FIELD_NUMBER,
            request -> request.hasAppend() ? List.of(request.getAppend()) : List.of());
    private static final FramedLayout<FetchResponse> FETCH = FramedLayout.nested(
            FetchResponse.parser(),
            FetchResponse.PARTITIONS_FIELD_NUMBER,
            FetchedPartition.BATCHES_FIELD_NUMBER,
            FetchResponse::getPartitionsList);
    private static final FramedLayout<ConsumeResponse> CONSUME = FramedLayout.nested(
            ConsumeResponse.parser(),
            ConsumeResponse.BATCH_FIELD_NUMBER,
            Batch.BATCHES_FIELD_NUMBER,
            response -> response.hasBatch() ? List.of(response.getBatch()) : List.of());

    private final BufferSource buffers;
    private final MethodDescriptor<Framed<AppendRequest>, AppendResponse> append;
    private final MethodDescriptor<Framed<ProduceRequest>, ProduceResponse> produce;
    private final MethodDescriptor<FetchRequest, Framed<FetchResponse>> fetch;
    private final MethodDescriptor<ConsumeRequest, Framed<ConsumeResponse>> consume;

    /// Creates the methods. Received payloads are copied to memory from `buffers`, unless they stay in network memory.
    public DataPlane(BufferSource buffers) {
        this.buffers = buffers;
        append = ProducerServiceGrpc.getAppendMethod().toBuilder(
                        new FramedMarshaller<>(APPEND, buffers), plain(AppendResponse.getDefaultInstance()))
                .build();
        produce = ProducerServiceGrpc.getProduceMethod().toBuilder(
                        new FramedMarshaller<>(PRODUCE, buffers), plain(ProduceResponse.getDefaultInstance()))
                .build();
        fetch = ConsumerServiceGrpc.getFetchMethod().toBuilder(
                        plain(FetchRequest.getDefaultInstance()), new FramedMarshaller<>(FETCH, buffers))
                .build();
        consume = ConsumerServiceGrpc.getConsumeMethod().toBuilder(
                        plain(ConsumeRequest.getDefaultInstance()), new FramedMarshaller<>(CONSUME, buffers))
                .build();
    }

    public MethodDescriptor<Framed<AppendRequest>, AppendResponse> append() {
        return append;
    }

    public MethodDescriptor<Framed<ProduceRequest>, ProduceResponse> produce() {
        return produce;
    }

    /// Returns one of a request's `appends` as a request of its own. Its batch is copied, because the memory limits
    /// count each batch alone, and one that waits for a slow partition must not hold the whole message.
    public Framed<ProduceRequest> alone(ProduceAppend append) {
        var request = ProduceRequest.newBuilder();
        if (append.getBatch().isEmpty()) {
            return Framed.of(request.setAppend(append).build());
        }
        var lease = buffers.take(append.getBatch().size());
        append.getBatch().copyTo(lease.buffer());
        return Framed.of(
                request.setAppend(append.toBuilder().clearBatch()).build(),
                ReceivedPayload.of(lease.buffer().flip(), lease.release()));
    }

    public MethodDescriptor<FetchRequest, Framed<FetchResponse>> fetch() {
        return fetch;
    }

    public MethodDescriptor<ConsumeRequest, Framed<ConsumeResponse>> consume() {
        return consume;
    }

    /// Returns the method `Work`. It is built on demand, so that producers and consumers load no classes of queues.
    public static MethodDescriptor<WorkRequest, Framed<WorkResponse>> work(BufferSource buffers) {
        var layout = FramedLayout.nested(
                WorkResponse.parser(),
                WorkResponse.RANGES_FIELD_NUMBER,
                WorkRange.BATCHES_FIELD_NUMBER,
                WorkResponse::getRangesList);
        return QueueServiceGrpc.getWorkMethod().toBuilder(
                        plain(WorkRequest.getDefaultInstance()), new FramedMarshaller<>(layout, buffers))
                .build();
    }

    private static <M extends Message> MethodDescriptor.Marshaller<M> plain(M prototype) {
        return ProtoUtils.marshaller(prototype);
    }
}
