package io.weirlog.cli.queue;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.client.WorkerOptions;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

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
    void aHandlerThatHangsIsReportedAndItsPrefetchedJobsGoBack() throws Exception {
        done("queue create behind --lease 1h");
        put("behind", "stuck", "b", "c");
        var warning = new CompletableFuture<String>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                warning.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        var log = (Logger) LoggerFactory.getLogger("io.weirlog.client.WorkSession");
        log.addAppender(appender);
        var begun = new CountDownLatch(1);
        var result = new CompletableFuture<JobResult>();
        var options = WorkerOptions.builder("behind").prefetch(2).maxHold(Duration.ofSeconds(1));
        try (var _ = client.worker(options.build(), _ -> {
            begun.countDown();
            return result.get();
        })) {
            begun.await();
            var others = queues.take("behind", 1, Duration.ofSeconds(10));
            assertEquals(
                    List.of("b1"),
                    others.stream().map(job -> job.text() + job.attempt()).toList());
            assertContains("job behind-0@0 has exceeded maxHold", warning.get(10, TimeUnit.SECONDS));
            result.complete(JobResult.done());
            awaitJobs("behind", jobs -> jobs.done() == 2);
        } finally {
            log.detachAppender(appender);
        }
    }

    /// The handler stops at the first job behind which others wait.
    @Test
    void jobsThatWereLeasedAheadGoBackWhenAFastHandlerHangs() throws Exception {
        done("queue create fast --lease 1h");
        queues.put(Collections.nCopies(2_000, ProducerRecord.of("fast", "job")));
        var hangs = new CompletableFuture<Long>();
        var result = new CompletableFuture<JobResult>();
        try (var _ = client.worker("fast", job -> {
            long offset = job.record().offset();
            if (offset % 100 == 99 && queues.describe("fast").figures().ready() < 1_999 - offset) {
                hangs.complete(offset);
                return result.get();
            }
            return JobResult.done();
        })) {
            long offset = hangs.get(30, TimeUnit.SECONDS);
            awaitJobs("fast", jobs -> jobs.leased() == 1 && jobs.done() == offset);
            var next = take("fast");
            result.complete(JobResult.done());
            assertEquals(List.of(offset + 1, 1), List.of(next.record().offset(), next.attempt()));
            awaitJobs("fast", jobs -> jobs.done() == 1_999);
        }
    }

    @Test
    void anInterruptedThreadStillSettlesAndFlushesWhenItCloses() throws Exception {
        create("cancelled", "job");
        create("receipts");
        var begun = new CountDownLatch(1);
        var own = WeirlogClient.connect(node.clientAddress());
        var sent = own.producer(
                        ProducerOptions.builder().linger(Duration.ofMinutes(1)).build())
                .send("receipts", "lingers");
        var worker = own.worker("cancelled", _ -> {
            begun.countDown();
            // The handler outlasts the beginning of the close.
            queues.take("cancelled", 1, Duration.ofMillis(200));
            return JobResult.done();
        });
        begun.await();
        Thread.currentThread().interrupt();
        own.close();
        assertTrue(Thread.interrupted());
        assertEquals(0, sent.join().offset().orElseThrow());
        assertEquals(1, worker.settled());
    }

    @Test
    void anInterruptedMemberCommitsAllButItsLastPoll() {
        client.admin().createTopic(NewTopic.named("paid").withPartitions(1));
        put("paid", "a", "b", "c", "d");
        var options = GroupOptions.builder("payers").topic("paid").maxPollRecords(1);
        try (var member = client.groupConsumer(
                options.autoCommitInterval(Duration.ofHours(1)).build())) {
            var read = new ArrayList<ConsumerRecord>();
            while (read.size() < 3) {
                member.poll(WAIT).forEach(read::add);
            }
            // The interrupt may have cut the handling of the third record short.
            Thread.currentThread().interrupt();
            assertThrows(WeirlogException.class, () -> member.poll(WAIT));
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertEquals(
                List.of(2L),
                client.groups().committed("payers").values().stream()
                        .map(GroupPosition::nextOffset)
                        .toList());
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
