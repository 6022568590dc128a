package io.weirlog.deploy.hostile;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.Problems;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/// One user's calls about transactions, many at a time.
final class Flood implements AutoCloseable {
    private static final int CALLS_IN_FLIGHT = 256;
    private static final int ATTEMPTS_MAX = 20;

    private final ManagedChannel channel;
    private final String topic;

    /// @param topic takes the records of Writes
    Flood(String address, String topic, String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        this.channel = ManagedChannelBuilder.forTarget(address)
                .usePlaintext()
                .directExecutor()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        this.topic = topic;
    }

    private TransactionServiceGrpc.TransactionServiceBlockingStub stub() {
        return TransactionServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    void init(String id, java.time.Duration timeout) {
        var _ = stub().initTransactions(InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeout(
                        Duration.newBuilder().setSeconds(timeout.toSeconds()).setNanos(timeout.toNanosPart()))
                .build());
    }

    /// Returns whether the request was written before.
    boolean write(UUID request, int partition) {
        var id = ByteBuffer.allocate(16)
                .putLong(request.getMostSignificantBits())
                .putLong(request.getLeastSignificantBits());
        return stub().write(WriteRequest.newBuilder()
                        .setRequestId(ByteString.copyFrom(id.flip()))
                        .addRecords(TopicRecords.newBuilder()
                                .setTopic(topic)
                                .setPartition(partition)
                                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("x"))))
                        .build())
                .getRepeated();
    }

    /// Makes the call with each number below `count`, and stops at the first failure. Returns the failures' messages.
    List<String> untilRefused(String what, int count, IntConsumer call) {
        var next = new AtomicInteger();
        var failures = new ConcurrentLinkedQueue<String>();
        var beginNanos = System.nanoTime();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLS_IN_FLIGHT; i++) {
                threads.execute(() -> {
                    try {
                        for (int number; failures.isEmpty() && (number = next.getAndIncrement()) < count; ) {
                            attempt(call, number);
                        }
                    } catch (RuntimeException e) {
                        failures.add(String.valueOf(e.getMessage()));
                    }
                });
            }
        }
        System.out.println(Math.min(count, next.get()) + " " + what + " in "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos) + " ms");
        return failures.stream().distinct().toList();
    }

    /// A busy machine may make a call time out. A refusal for want of room is not tried again.
    private static void attempt(IntConsumer call, int number) {
        for (int attempt = 1; ; attempt++) {
            try {
                call.accept(number);
                return;
            } catch (StatusRuntimeException e) {
                if (attempt == ATTEMPTS_MAX
                        || Problems.fromThrowable(e).getReason() == ErrorReason.ERROR_REASON_OVERLOADED
                        || !Problems.fromThrowable(e).hasRetryDelay()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
