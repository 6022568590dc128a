package io.weirlog.simulation;

import io.weirlog.client.ReaderPort;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Consumers over the streams that clients use, one for each partition: the Java consumer's machine on one side,
/// the broker's whole stream on the other. Each stays at the log's end while leaders change, and now and then
/// seeks, pauses or loses its connection. It returns every committed record once, in order, from where it was told
/// to read.
final class SimConsumers implements Activity {
    private static final long LOOK_MICROS = 200_000;
    private static final DataPlane METHODS = new DataPlane(BufferSource.HEAP);

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Consumer> consumers = new ArrayList<>();
    private boolean stopped;

    SimConsumers(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("consumers");
    }

    @Override
    public void startOn(TopicPartition id) {
        var consumer = new Consumer(id);
        consumers.add(consumer);
        cluster.clients.after(random.nextInt(100_000), consumer::look);
    }

    /// From now on they only read.
    @Override
    public void stop() {
        stopped = true;
    }

    /// Why a consumer has not got everything; empty if it has.
    @Override
    public Optional<String> unrest() {
        return cluster.partitionIds().stream()
                .filter(id -> !cluster.isLeftWithoutReplicas(id))
                .flatMap(id -> unrest(id).stream())
                .findFirst();
    }

    private Optional<String> unrest(TopicPartition id) {
        var consumer = consumers.get(id.partition());
        var end = cluster.oracle.committedEnd(id);
        return consumer.port.isCaughtUp() && consumer.port.position() == end
                ? Optional.empty()
                : Optional.of("the consumer of p" + id.partition() + " is at " + consumer.port.position() + ", "
                        + (consumer.port.isCaughtUp() ? "as it thinks the end" : "and waits") + "; committed are "
                        + end);
    }

    private final class Consumer {
        final TopicPartition id;
        final ReaderPort port;
        private @Nullable SimStream<ConsumeRequest, Framed<ConsumeResponse>> call;

        Consumer(TopicPartition id) {
            this.id = id;
            this.port = new ReaderPort(ClusterSim.TOPIC_NAME, id.partition(), this::send);
        }

        private void send(ConsumeRequest request) {
            if (call != null) {
                call.send(request);
            }
        }

        /// Opens another stream where the last one is gone.
        void look() {
            cluster.clients.after(LOOK_MICROS, this::look);
            if (call == null || !call.isOpen()) {
                cluster.likelyLeader(id, random).life().filter(SimLife::isOpen).ifPresent(this::connect);
            }
            if (!stopped) {
                disturb();
            }
        }

        private void connect(SimLife life) {
            world.count("consumer's stream opened");
            var initial = ConsumeRequest.newBuilder().setInitial(port.begin()).build();
            call = new SimStream<>(
                    SimChannel.toClientPort(cluster, cluster.node(life.number())),
                    METHODS.consume(),
                    initial,
                    message -> received(life, message));
        }

        private void disconnect() {
            if (call != null) {
                call.cancel();
                call = null;
            }
        }

        /// Also of a stream that was opened a moment ago and has not answered yet.
        private void disturb() {
            switch (random.nextInt(40)) {
                case 0 -> disconnect();
                case 1 -> {
                    world.count("consumer seeks");
                    port.seek(Math.max(0, port.position() - random.nextInt(10)));
                }
                case 2 -> port.pauseAndResume();
                default -> {}
            }
        }

        private void received(SimLife life, Framed<ConsumeResponse> framed) {
            var message = framed.message();
            switch (message.getResponseCase()) {
                case ASSIGNED -> port.assigned(message.getAssigned());
                case BATCH -> take(life, framed);
                case END_OF_PARTITION -> {
                    var before = port.position();
                    port.endTold(message.getEndOfPartition());
                    passed(before, port.position());
                    if (port.isCaughtUp()) {
                        world.count("consumer caught up");
                    }
                }
                case PROBLEM -> failed(message.getProblem().getProblem());
                case INITIAL,
                        DRAINING,
                        REVOKING,
                        COMMITTED,
                        LAG,
                        HEARTBEAT,
                        PREFERRED,
                        THROTTLED,
                        RESPONSE_NOT_SET -> {}
            }
        }

        private void take(SimLife life, Framed<ConsumeResponse> framed) {
            var expected = new long[] {port.position()};
            try {
                port.take(framed, returned -> {
                    var record = returned.record();
                    passed(expected[0], record.offset());
                    expected[0] = record.offset() + 1;
                    var key = record.key();
                    var entry = new Entry(
                            returned.leaderEpoch().orElseThrow(),
                            record.timestampMillis().orElseThrow(),
                            key == null ? 0 : ByteBuffer.wrap(key).getInt(),
                            record.value() == null);
                    cluster.oracle.readers.consumed(id, record.offset(), entry);
                });
            } catch (MalformedBatchException e) {
                LogContent.refused(life, e);
                disconnect();
            }
        }

        /// Only compaction leaves gaps.
        private void passed(long from, long to) {
            if (to > from && !cluster.plan.compacted()) {
                cluster.oracle.readers.skipped(id, from, to);
            }
        }

        private void failed(Problem problem) {
            var reason = problem.getReason();
            if (reason != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                    && reason != ErrorReason.ERROR_REASON_TRUNCATED) {
                disconnect(); // It looks for another broker.
            } else if (!port.hasLeftBehind(problem)) {
                world.count("consumer told: " + reason);
                cluster.oracle.readers.readerRefused(id, port.position(), problem);
                port.seek(
                        reason == ErrorReason.ERROR_REASON_TRUNCATED
                                ? Long.parseLong(problem.getMetadataOrThrow("end_offset"))
                                : Math.max(
                                        Long.parseLong(problem.getMetadataOrThrow("log_start_offset")),
                                        Math.min(
                                                port.position(),
                                                Long.parseLong(problem.getMetadataOrThrow("high_watermark")))));
            }
        }
    }
}
