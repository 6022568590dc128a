package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.NewTopic;
import io.weirlog.client.TopicListing;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;

/// Creates topics. None may be refused, and each node must list all of them.
final class TopicMaker extends SteppedLoad {
    /// Fewer than there are brokers: one may be away.
    private static final int REPLICAS = 2;

    private final FullCluster cluster;

    TopicMaker(FullCluster cluster) {
        super(cluster, Duration.ofSeconds(5), 1);
        this.cluster = cluster;
    }

    @Override
    void step(int number) {
        client.admin().createTopic(new NewTopic(name(number), 1, REPLICAS, Map.of()));
    }

    @Override
    String check(int steps) {
        var made = IntStream.range(0, steps).mapToObj(TopicMaker::name).toList();
        for (int id = 1; id <= FullCluster.NODES; id++) {
            try (var node = cluster.operatorAt(id)) {
                await(
                        "node " + id + " lists all topics",
                        () -> node.admin().listTopics().stream()
                                .map(TopicListing::name)
                                .toList()
                                .containsAll(made));
            }
        }
        return steps + " topics created";
    }

    private static String name(int number) {
        return "made-" + number;
    }
}
