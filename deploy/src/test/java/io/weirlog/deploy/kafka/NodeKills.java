package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;

import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/// Kills (-9) nodes while programs write to them.
final class NodeKills {
    /// Waits until the programs have processed their input so far.
    @FunctionalInterface
    interface Progress {
        void await() throws Exception;
    }

    /// So many inputs reach the writers while the victim cannot acknowledge records.
    private static final int INPUTS_IN_DOUBT = 10;

    private final KafkaNodes nodes;
    private final LongSupplier inputs;

    /// @param inputs how many inputs the writers were given so far
    NodeKills(KafkaNodes nodes, LongSupplier inputs) {
        this.nodes = nodes;
        this.inputs = inputs;
    }

    /// Kills each node once, so that each partition loses its leader, and each group and transactional id its
    /// coordinator. The programs have to go on while the node is away. The last one stays away.
    void eachInTurn(Progress progress) throws Exception {
        progress.await();
        for (var victim = 1; victim <= KafkaNodes.COUNT; victim++) {
            var topics = nodes.admin.listTopics(new ListTopicsOptions().listInternal(true));
            nodes.awaitInSync(topics.names().get());
            kill(victim);
            var killedNanos = System.nanoTime();
            progress.await();
            System.out.printf(
                    "node %d killed, caught up after %d ms%n", victim, (System.nanoTime() - killedNanos) / 1_000_000);
            if (victim < KafkaNodes.COUNT) {
                nodes.processes.start(victim);
            }
        }
    }

    /// While one follower stands still, the victim copies records to the other one and cannot acknowledge them. So the
    /// producers send records again that the next leader has already.
    void kill(int victim) throws InterruptedException {
        var follower = nodes.processes.run(victim % KafkaNodes.COUNT + 1);
        follower.pause();
        var before = inputs.getAsLong();
        await(() -> inputs.getAsLong() >= before + INPUTS_IN_DOUBT);
        nodes.processes.run(victim).kill();
        follower.resume();
    }
}
