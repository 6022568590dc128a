package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.grpc.consume.ReadPort;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Random;

/// Readers that fetch from any replica and follow the log's end while leaders change. Each sees every committed
/// record once, and is refused no offset that is right.
final class SimReaders implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private boolean stopped;

    SimReaders(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("readers");
    }

    @Override
    public void startOn(TopicPartition id) {
        world.after(random.nextInt(100_000), new Reader(id)::poll);
    }

    @Override
    public void stop() {
        stopped = true;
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
            if (random.nextInt(20) == 0) {
                node.life().filter(SimLife::isOpen).ifPresent(life -> life.here(() -> askWhoLeads(life)));
            }
            if (!stopped) {
                world.after(5_000 + random.nextInt(100_000), this::poll);
            }
        }

        /// Whoever says that it still leads does, unless an unclean election has passed over its followers.
        private void askWhoLeads(SimLife life) {
            if (!(life.view(id).orElse(null) instanceof PartitionView.Leading leading)) {
                return;
            }
            var newest = cluster.oracle.newestEpoch(id);
            var _ = life.partitions()
                    .confirmLeader(id, leading.epoch(), Duration.ofSeconds(1))
                    .thenAccept(confirmed -> {
                        world.count(confirmed ? "leadership confirmed" : "leadership not confirmed");
                        ClusterOracle.check(
                                !confirmed
                                        || leading.epoch().value() >= newest
                                        || cluster.oracle.isOverruled(id, leading.epoch()),
                                "R3: %s says that it leads p%s in epoch %s, when %s had begun",
                                life,
                                id.partition(),
                                leading.epoch(),
                                newest);
                    });
        }

        private void read(SimLife life) {
            switch (life.reads()
                    .read(ClusterSim.TOPIC_NAME, id, position, lastEpoch, true, IsolationLevel.READ_UNCOMMITTED)) {
                case ReadPort.Answer.Broken() -> {}
                case ReadPort.Answer.Batches batches -> {
                    if (life.isAlive()) {
                        LogContent.forEachSound(life, batches, batch -> take(life, batch));
                        if (position >= batches.highWatermark()) {
                            world.count("reader at the end");
                        }
                    }
                }
                case ReadPort.Answer.Refused(var problem, var judgedIn) -> {
                    if (judgedIn.isEmpty()) {
                        refused(life, problem);
                        return;
                    }
                    var asked = position;
                    var _ = life.partitions()
                            .confirmLeader(id, judgedIn.get(), Duration.ofSeconds(1))
                            .thenAccept(leads -> {
                                if (leads && position == asked) {
                                    refused(life, problem);
                                }
                            });
                }
            }
        }

        private void take(SimLife life, RecordBatch batch) {
            LogContent.visit(batch, position, Long.MAX_VALUE, (offset, entry) -> {
                if (offset > position && !cluster.plan.compacted()) {
                    cluster.oracle.readers.skipped(id, position, offset);
                }
                cluster.oracle.readers.consumed(life, id, offset, entry);
                position = offset + 1;
            });
            // What compaction took away counts as read.
            position = Math.max(position, batch.nextOffset());
            lastEpoch = OptionalInt.of(batch.leaderEpoch());
        }

        private void refused(SimLife life, Problem problem) {
            if (!life.isAlive()) {
                return;
            }
            if (problem.getReason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                    || problem.getReason() == ErrorReason.ERROR_REASON_TRUNCATED) {
                world.count("reader told: " + problem.getReason());
                cluster.oracle.readers.readerRefused(id, position, problem);
                // What was deleted is skipped; what an unclean election gave up is read anew.
                position = problem.getReason() == ErrorReason.ERROR_REASON_TRUNCATED
                        ? Long.parseLong(problem.getMetadataOrThrow("end_offset"))
                        : Math.max(
                                Long.parseLong(problem.getMetadataOrThrow("log_start_offset")),
                                Math.min(position, Long.parseLong(problem.getMetadataOrThrow("high_watermark"))));
                lastEpoch = OptionalInt.empty();
            }
        }
    }
}
