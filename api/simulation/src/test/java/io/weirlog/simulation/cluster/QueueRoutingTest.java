package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.TestQueue.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.Replicas;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Worker, coordinator and partition are at different brokers.
@Tag("slow")
@VirtualTime
class QueueRoutingTest {
    @Test
    void anyBrokerServesAnyPartition() throws Exception {
        var cluster = new VirtualCluster(3, 3).startAll();
        var name = "routed";
        var topic = CreateTopicRequest.newBuilder().setName(name);
        IntStream.rangeClosed(1, 3)
                .forEach(id ->
                        topic.addReplicas(Replicas.newBuilder().addBrokerIds(id).addBrokerIds(id % 3 + 1)));
        cluster.node(1).admin().createTopic(topic.build());
        new TestQueue(cluster.node(1).channel, name).create(TestQueue.settings());
        for (int broker = 1; broker <= 3; broker++) {
            var queue = new TestQueue(cluster.node(broker).channel, name);
            var stub = QueueServiceGrpc.newFutureStub(queue.channel());
            var vanishing = stub.take(
                    queue.request().setMaxWait(ProtoTimes.duration(60_000)).build());
            queue.awaitIdleWorkers(1);
            vanishing.cancel(true);
            queue.awaitIdleWorkers(0);
            for (int partition = 0; partition < 3; partition++) {
                var waiting = stub.take(queue.request().setMaxJobs(2).build());
                cluster.node(1).append(name, partition, "at " + broker, "in " + partition);
                var jobs = waiting.get().getJobsList();
                assertEquals(List.of("at " + broker, "in " + partition), texts(jobs));
                assertEquals(
                        List.of(),
                        new TestQueue(cluster.node(broker % 3 + 1).channel, name)
                                .settle(JobOutcome.JOB_OUTCOME_DONE, jobs));
            }
            assertEquals(
                    List.of(6L * broker),
                    queue.stub().listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList().stream()
                            .map(one -> one.getFigures().getDone())
                            .toList());
        }
    }
}
