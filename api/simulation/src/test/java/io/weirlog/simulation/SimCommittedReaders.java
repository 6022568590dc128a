package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.grpc.consume.ReadPort;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;

/// Readers of committed records, at any replica: none of a transaction that is open or was aborted is shown to
/// them, and none that is committed is left out.
final class SimCommittedReaders implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Reader> readers = new ArrayList<>();

    SimCommittedReaders(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("committed readers");
    }

    @Override
    public void startOn(TopicPartition id) {
        if (cluster.plan.transactions()) {
            var reader = new Reader(id);
            readers.add(reader);
            world.after(random.nextInt(100_000), reader::poll);
        }
    }

    /// Why a reader has not got everything; empty if it has, or if something can never end.
    @Override
    public Optional<String> unrest() {
        return cluster.transactions.isLeftWithoutCoordinators()
                ? Optional.empty()
                : readers.stream()
                        .filter(reader -> !cluster.isLeftWithoutReplicas(reader.id)
                                && reader.position < cluster.transactions.readableEnd(reader.id))
                        .map(reader -> "the reader of committed records of p" + reader.id.partition() + " is at "
                                + reader.position)
                        .findFirst();
    }

    private final class Reader {
        private final TopicPartition id;
        private long position;
        private OptionalInt lastEpoch = OptionalInt.empty();

        Reader(TopicPartition id) {
            this.id = id;
        }

        void poll() {
            var node = random.nextBoolean()
                    ? cluster.node(1 + random.nextInt(cluster.plan.nodes()))
                    : cluster.likelyLeader(id, random);
            node.life().filter(SimLife::isOpen).ifPresent(life -> life.here(() -> read(life)));
            world.after(5_000 + random.nextInt(100_000), this::poll);
        }

        private void read(SimLife life) {
            switch (life.reads()
                    .read(ClusterSim.TOPIC_NAME, id, position, lastEpoch, true, IsolationLevel.READ_COMMITTED)) {
                case ReadPort.Answer.Broken() -> {}
                case ReadPort.Answer.Batches batches -> {
                    if (life.isAlive()) {
                        take(life, batches);
                    }
                }
                // What is refused right is for other readers to find out.
                case ReadPort.Answer.Refused(var problem, var _) -> refused(problem);
            }
        }

        private void take(SimLife life, ReadPort.Answer.Batches batches) {
            cluster.oracle.replicas.look(life);
            LogContent.forEachSound(life, batches, batch -> {
                if (!batch.isControl() && !batches.aborted().has(batch)) {
                    LogContent.visit(batch, position, Long.MAX_VALUE, (offset, entry) -> {
                        cluster.oracle.readers.passedCommitted(id, position, offset);
                        cluster.oracle.readers.consumed(life, id, offset, entry);
                        ClusterOracle.check(
                                cluster.transactions.isVisible(entry.value()) || cluster.oracle.isForgetful(id),
                                "P3: %s shows a reader of committed records of p%s %s at %s, %s",
                                life,
                                id.partition(),
                                entry,
                                offset,
                                cluster.transactions.describe(entry.value()));
                        position = offset + 1;
                    });
                }
                if (batch.nextOffset() > position) {
                    cluster.oracle.readers.passedCommitted(id, position, batch.nextOffset());
                    position = batch.nextOffset();
                }
                lastEpoch = OptionalInt.of(batch.leaderEpoch());
            });
        }

        private void refused(Problem problem) {
            if (problem.getReason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
                position = Math.max(
                        Long.parseLong(problem.getMetadataOrThrow("log_start_offset")),
                        Math.min(position, Long.parseLong(problem.getMetadataOrThrow("high_watermark"))));
                lastEpoch = OptionalInt.empty();
            } else if (problem.getReason() == ErrorReason.ERROR_REASON_TRUNCATED) {
                position = Long.parseLong(problem.getMetadataOrThrow("end_offset"));
                lastEpoch = OptionalInt.empty();
            }
        }
    }
}
