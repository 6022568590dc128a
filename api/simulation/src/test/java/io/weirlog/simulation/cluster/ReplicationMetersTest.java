package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.Await;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.DoublePredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@VirtualTime
class ReplicationMetersTest {

    @Test
    void metricsTellOfFollowersThatComeAndGo() throws Exception {
        try (var cluster = new VirtualCluster(3, 1).with(TopicKeys.METRICS_PER_PARTITION, "true")) {
            cluster.start(1, 2, 3);
            cluster.node(1).admin().createTopic(topicRequestOn("events", Map.of("min.insync.replicas", "2"), 1, 2, 3));
            for (int i = 0; i < 5; i++) {
                assertTrue(cluster.node(1)
                        .append("events", 0, "value " + i)
                        .getFirst()
                        .hasAppended());
            }
            await(cluster, "weirlog_replication_lag_records", "follower=\"2\"", value -> value == 0);
            await(cluster, "weirlog_replication_lag_seconds", "follower=\"3\"", value -> value < 5);
            await(cluster, "weirlog_partitions_under_replicated", "", value -> value == 0);
            await(cluster, "weirlog_replication_watermark_latency_seconds_count", "", value -> value == 5);
            assertTrue(value(cluster, "weirlog_replication_watermark_latency_seconds_bucket", "le=\"0.001\"") <= 5);
            await(cluster, "weirlog_replication_stream_credit_bytes", "follower=\"2\"", value -> value == 4 << 20);
            assertTrue(value(cluster, "weirlog_topic_size_bytes", "topic=\"events\"") > 100);
            assertTrue(value(cluster, "weirlog_topic_partition_size_bytes_max", "topic=\"events\"") > 100);
            assertTrue(value(cluster, "weirlog_partition_size_bytes", "partition=\"0\"") > 100);
            double shrinks = value(cluster, "weirlog_replication_isr_shrinks_total", "");
            double expands = value(cluster, "weirlog_replication_isr_expands_total", "");

            cluster.stop(3);
            await(cluster, "weirlog_partitions_under_replicated", "", value -> value == 1);
            assertEquals(0, value(cluster, "weirlog_partitions_under_min_isr", ""));
            cluster.stop(2);
            await(cluster, "weirlog_partitions_under_min_isr", "", value -> value == 1);
            await(cluster, "weirlog_replication_isr_shrinks_total", "", value -> value == shrinks + 2);
            Await.await(() -> find(cluster, "weirlog_replication_stream_credit_bytes", "follower=\"2\"")
                    .isEmpty());

            cluster.start(2, 3);
            await(cluster, "weirlog_partitions_under_replicated", "", value -> value == 0);
            await(cluster, "weirlog_replication_isr_expands_total", "", value -> value == expands + 2);
            assertEquals(0, value(cluster, "weirlog_partitions_under_min_isr", ""));
        }
    }

    private void await(VirtualCluster cluster, String name, String label, DoublePredicate condition) {
        Await.await(
                () -> name + " is " + find(cluster, name, label),
                () -> find(cluster, name, label).stream().anyMatch(condition));
    }

    private double value(VirtualCluster cluster, String name, String label) {
        return find(cluster, name, label).orElseThrow(() -> new AssertionError("no " + name + " with " + label));
    }

    /// As node 1 tells.
    private OptionalDouble find(VirtualCluster cluster, String name, String label) {
        return cluster.node(1).samples(name + "{", label).findFirst();
    }
}
