package io.weirlog.cli.queue;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WorkerOptions;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.testing.FreePorts;
import io.weirlog.testing.LossyProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WorkerTest extends QueueNode {
    @Test
    void anExceptionRetriesAndAnErrorEndsTheWorker() {
        create("throws", "job");
        try (var worker = client.worker("throws", job -> {
            if (job.attempt() == 1) {
                throw new IOException("first");
            }
            throw new AssertionError("second");
        })) {
            assertInstanceOf(
                    AssertionError.class,
                    assertThrows(ExecutionException.class, worker.ended()::get).getCause());
        }
        awaitJobs("throws", jobs -> jobs.dead() == 1);
    }

    @Test
    void stoppingReleasesPrefetchedJobsAndSettlesTheRunningOne() throws Exception {
        create("stops", "a", "b", "c", "d");
        var begun = new CountDownLatch(1);
        var result = new CompletableFuture<JobResult>();
        try (var worker =
                client.worker(WorkerOptions.builder("stops").prefetch(2).build(), _ -> {
                    begun.countDown();
                    return result.get();
                })) {
            begun.await();
            awaitJobs("stops", jobs -> jobs.leased() == 3);
            worker.stop();
            awaitJobs("stops", jobs -> jobs.leased() == 1);
            result.complete(JobResult.done());
            worker.ended().get();
        }
        assertEquals(1, queues.describe("stops").figures().done());
        var next = take("stops");
        assertEquals("b1", next.text() + next.attempt());
    }

    @Test
    void jobsBeyondThePrefetchedBytesRunOnce() {
        create("large");
        for (var i = 0; i < 60; i++) {
            put("large", "x".repeat(900_000));
        }
        var result = new CompletableFuture<JobResult>();
        try (var worker =
                client.worker(WorkerOptions.builder("large").prefetch(1_000).build(), _ -> result.get())) {
            awaitJobs("large", jobs -> jobs.leased() >= 39);
            result.complete(JobResult.done());
            await(() -> worker.settled() == 60);
        }
        assertEquals(60, queues.describe("large").figures().done());
    }

    @Test
    void aJobThatHangsGoesToAnotherWorkerAndItsLateResultIsNotWritten() throws Exception {
        done("queue create hangs --lease 5s");
        put("hangs", "job");
        create("results");
        var result = new CompletableFuture<JobResult>();
        try (var _ = client.worker(
                WorkerOptions.builder("hangs").maxHold(Duration.ofSeconds(1)).build(), _ -> result.get())) {
            awaitJobs("hangs", jobs -> jobs.leased() == 1);
            queues.settle(take("hangs"), JobResult.doneWith(List.of(ProducerRecord.of("results", "second"))));
            result.complete(JobResult.doneWith(List.of(ProducerRecord.of("results", "first"))));
        }
        assertEquals("second", done("consume results --isolation read_committed --timeout 500ms"));
    }

    @Test
    void aJobThatItsBrokerCouldNotDeliverRunsAtOnceAndARunningOneStays() throws Exception {
        queues.create(
                "missed",
                Map.of(),
                QueueSettings.builder().lease(Duration.ofHours(1)).build());
        put("missed", "running");
        var runs = new CopyOnWriteArrayList<String>();
        var result = new CompletableFuture<JobResult>();
        var front = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        var broker = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort());
        try (var proxy = new LossyProxy(front, broker);
                var remote = WeirlogClient.builder()
                        .bootstrap("127.0.0.1:" + front.getPort())
                        .bootstrapOnly(true)
                        .build();
                var _ = remote.worker(
                        WorkerOptions.builder("missed").concurrency(3).build(), job -> {
                            runs.add(job.text() + job.attempt());
                            return result.get();
                        })) {
            await(() -> runs.size() == 1);
            proxy.loseAnswers();
            put("missed", "missed");
            awaitJobs("missed", jobs -> jobs.leased() == 2);
            // A broker that still has the job gives it back by itself.
            await(() -> proxy.lostBytes() > 0);
            proxy.cut();
            await(() -> runs.size() >= 2);
            result.complete(JobResult.done());
            awaitJobs("missed", jobs -> jobs.done() == 2);
        }
        assertEquals(List.of("running1", "missed1"), runs);
    }

    @Test
    void noJobRunsTwiceWhileAllBrokersRestart(@TempDir Path folder) throws Exception {
        try (var nodes = new TestCluster(folder, 3, 3).withFixedClientPorts().startAll();
                var cluster = WeirlogClient.connect(nodes.clientAddresses());
                var producer = cluster.producer()) {
            cluster.queues().create("rolling");
            var runs = new ConcurrentHashMap<String, Integer>();
            var restarted = new CompletableFuture<JobResult>();
            var worker = cluster.worker(
                    WorkerOptions.builder("rolling").concurrency(4).prefetch(20).build(), job -> {
                        runs.merge(job.text(), 1, Integer::sum);
                        return job.text().equals("0") ? restarted.get() : JobResult.done();
                    });
            var written = CompletableFuture.supplyAsync(
                    () -> {
                        var count = 0;
                        while (!restarted.isDone()) {
                            producer.send("rolling", Integer.toString(count++)).join();
                        }
                        return count;
                    },
                    Thread::startVirtualThread);
            for (var id = 1; id <= 3; id++) {
                var target = worker.settled() + 50;
                await(
                        "jobs are done",
                        () -> worker.settled() >= target || worker.ended().isDone());
                await(
                        "all replicas are in sync",
                        () -> cluster.admin().checkHealth().isEmpty());
                nodes.restart(id);
            }
            restarted.complete(JobResult.done());
            int count = written.get();
            await(() -> worker.ended() + " " + cluster.queues().describe("rolling"), () -> worker.settled() >= count);
            assertEquals(Set.of(1), Set.copyOf(runs.values()));
            assertEquals(count, runs.size());
            assertEquals(count, cluster.queues().describe("rolling").figures().done());
        }
    }
}
