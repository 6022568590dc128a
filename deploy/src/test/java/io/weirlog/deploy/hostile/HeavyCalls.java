package io.weirlog.deploy.hostile;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.weirlog.fixture.RawBytes;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.ProducerServiceGrpc;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Calls by a proper gRPC client that would each take far more memory than they send, if they were let.
final class HeavyCalls implements AutoCloseable {
    private static final int DENSE_BYTES = 8 << 20;
    private static final int UNENDED_BYTES = 4 << 20;
    private static final int CALLS = 16;
    private static final byte[] BOMB = bomb();

    /// With records to be read.
    static final String TOPIC = "large";

    private final ManagedChannel channel;

    HeavyCalls(String from, InetSocketAddress node) {
        this.channel = channel(from, node);
    }

    static ManagedChannel channel(String from, InetSocketAddress node) {
        return NettyChannelBuilder.forAddress(node)
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return new InetSocketAddress(from, 0);
                    }
                })
                .usePlaintext()
                .build();
    }

    /// Records of sixty megabytes in some kilobytes.
    private static byte[] bomb() {
        var batch = new RecordBatchBuilder(Compression.ZSTD, 1 << 20);
        for (int i = 0; i < 60; i++) {
            batch.append(System.currentTimeMillis(), null, new byte[1_000_000], List.of());
        }
        return append(ByteString.copyFrom(batch.build()));
    }

    /// To a partition that nobody else writes to.
    private static byte[] append(ByteString batch) {
        return AppendRequest.newBuilder()
                .setTopic(TOPIC)
                .setPartition(1)
                .setBatch(batch)
                .build()
                .toByteArray();
    }

    /// Some calls of one kind at the same time.
    void play(Random random) throws InterruptedException {
        switch (random.nextInt(4)) {
            case 0 -> all(ConsumerServiceGrpc.getFetchMethod(), dense(), true);
            case 1 -> all(ProducerServiceGrpc.getAppendMethod(), BOMB, true);
            case 2 ->
                all(ProducerServiceGrpc.getAppendMethod(), append(ByteString.copyFrom(new byte[UNENDED_BYTES])), false);
            default -> all(ConsumerServiceGrpc.getConsumeMethod(), readingNothing(), false);
        }
    }

    /// Four million empty partitions.
    private static byte[] dense() {
        var bytes = new byte[DENSE_BYTES];
        for (int i = 0; i < bytes.length; i += 2) {
            bytes[i] = 1 << 3 | 2;
        }
        return bytes;
    }

    private static byte[] readingNothing() {
        return ConsumeRequest.newBuilder()
                .setInitial(ConsumeInitial.newBuilder()
                        .setPartitions(ExplicitPartitions.newBuilder()
                                .addPartitions(ExplicitPartition.newBuilder().setTopic(TOPIC)))
                        .setCredit(Credit.newBuilder().setRecords(1 << 30).setBytes(1 << 30)))
                .build()
                .toByteArray();
    }

    private void all(MethodDescriptor<?, ?> method, byte[] request, boolean end) throws InterruptedException {
        var raw = method.toBuilder(new RawBytes(), new RawBytes())
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        var over = new CountDownLatch(CALLS);
        var calls = new ArrayList<ClientCall<byte[], byte[]>>();
        for (int i = 0; i < CALLS; i++) {
            var call = channel.newCall(raw, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            over.countDown();
                        }
                    },
                    new Metadata());
            call.sendMessage(request);
            if (end) {
                call.request(1);
                call.halfClose();
            }
            calls.add(call);
        }
        // Those that do not end are given up after a while.
        var _ = over.await(end ? 30 : 1, TimeUnit.SECONDS);
        calls.forEach(call -> call.cancel("enough", null));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
