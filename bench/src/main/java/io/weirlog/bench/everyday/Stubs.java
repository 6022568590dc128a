package io.weirlog.bench.everyday;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumedRecordList;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.StartPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One connection of generated stubs, with plain records. It does not look for leaders, so its node forwards.
final class Stubs implements Client.Requester {
    private static final long ANSWER_SECONDS_MAX = 120;
    /// Kafka's consumer waits this long by default.
    private static final com.google.protobuf.Duration FETCH_WAIT = com.google.protobuf.Duration.newBuilder()
            .setNanos((int) TimeUnit.MILLISECONDS.toNanos(500))
            .build();

    private static final long ENDLESS_CREDIT = 1L << 40;
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;
    private final String topic;
    private final Tally tally;

    /// @param number spreads the connections over the nodes
    Stubs(WeirlogNodes nodes, int number, String topic, Tally tally) throws IOException {
        var login = new Metadata();
        nodes.token().ifPresent(token -> login.put(AUTHORIZATION, "Bearer " + token));
        this.channel = NettyChannelBuilder.forTarget(nodes.address(1 + number % nodes.count()), credentials(nodes))
                .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
                .directExecutor()
                .build();
        this.topic = topic;
        this.tally = tally;
    }

    private static ChannelCredentials credentials(WeirlogNodes nodes) throws IOException {
        var authority = nodes.authority();
        return authority.isEmpty()
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(authority.get().toFile())
                        .build();
    }

    /// Appends one record in a unary call.
    @Override
    public void request(long dueNanos) {
        var request = AppendRequest.newBuilder().setTopic(topic);
        request.getRecordsBuilder()
                .addRecordsBuilder()
                .setKey(ByteString.copyFrom(Orders.key()))
                .setValue(ByteString.copyFrom(Orders.value(dueNanos)));
        ProducerServiceGrpc.newStub(channel).append(request.build(), observer((AppendResponse response) -> {
            require(response.getResults(0).hasAppended(), response);
            tally.answered(dueNanos);
        }));
    }

    /// Reads these partitions from their ends through one stream.
    void consume(List<Integer> partitions) {
        var wanted = ExplicitPartitions.newBuilder();
        for (var end : ends(partitions)) {
            wanted.addPartitions(ExplicitPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(end.getPartition())
                    .setStart(StartPosition.newBuilder().setOffset(end.getOffset())));
        }
        var initial = ConsumeInitial.newBuilder()
                .setPartitions(wanted)
                .setCredit(Credit.newBuilder().setRecords(ENDLESS_CREDIT).setBytes(ENDLESS_CREDIT));
        ConsumerServiceGrpc.newStub(channel)
                .consume(observer((ConsumeResponse response) -> {
                    require(!response.hasProblem(), response);
                    deliver(response.getBatch().getRecords());
                }))
                .onNext(ConsumeRequest.newBuilder().setInitial(initial).build());
    }

    /// Reads these partitions from their ends, with one unary call after the other.
    void fetch(List<Integer> partitions) {
        var request = FetchRequest.newBuilder().setMinBytes(1).setMaxWait(FETCH_WAIT);
        for (var end : ends(partitions)) {
            request.addPartitions(FetchPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(end.getPartition())
                    .setOffset(end.getOffset()));
        }
        fetchFrom(request.build());
    }

    private void fetchFrom(FetchRequest request) {
        ConsumerServiceGrpc.newStub(channel).fetch(request, observer((FetchResponse response) -> {
            var next = request.toBuilder();
            for (var i = 0; i < response.getPartitionsCount(); i++) {
                var fetched = response.getPartitions(i);
                require(!fetched.hasProblem(), fetched);
                deliver(fetched.getRecords());
                next.getPartitionsBuilder(i).setOffset(fetched.getNextOffset());
            }
            fetchFrom(next.build());
        }));
    }

    /// Returns whether the leaders of all these partitions answer through this connection.
    boolean reaches(List<Integer> partitions) {
        return listEnds(partitions).stream().allMatch(ListedOffset::hasOffset);
    }

    private List<ListedOffset> ends(List<Integer> partitions) {
        var ends = listEnds(partitions);
        ends.forEach(end -> require(end.hasOffset(), end));
        return ends;
    }

    private List<ListedOffset> listEnds(List<Integer> partitions) {
        var request = ListOffsetsRequest.newBuilder();
        for (int partition : partitions) {
            request.addPartitions(ListOffsetsPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setPosition(StartPosition.newBuilder().setLatest(StartPosition.Latest.getDefaultInstance())));
        }
        return ConsumerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .listOffsets(request.build())
                .getOffsetsList();
    }

    private void deliver(ConsumedRecordList records) {
        records.getRecordsList().forEach(one -> tally.delivered(one.getValue().toByteArray()));
    }

    private static void require(boolean isGood, Object answer) {
        if (!isGood) {
            throw new IllegalStateException("the broker answered " + answer);
        }
    }

    private <T> StreamObserver<T> observer(Consumer<T> handler) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                try {
                    handler.accept(response);
                } catch (RuntimeException e) {
                    tally.failed(e);
                }
            }

            @Override
            public void onError(Throwable cause) {
                tally.failed(cause);
            }

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
