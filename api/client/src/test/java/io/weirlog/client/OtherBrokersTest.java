package io.weirlog.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DrainBrokerRequest;
import io.weirlog.v1.DrainBrokerResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A client whose first broker goes, or hangs.
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class OtherBrokersTest {
    private static final Address A = new Address("a", 1);
    private static final Address B = new Address("b", 1);
    private static final Address C = new Address("c", 1);

    @AutoClose
    private final InMemoryBroker first = InMemoryBroker.start();

    @AutoClose
    private final InMemoryBroker second = InMemoryBroker.start();

    @Test
    void whoeverAsksLearnsOfOthers() {
        first.leaderAddress(second.address());
        second.createTopic("t", 1);
        try (var client = WeirlogClient.connect(first.address())) {
            assertEquals(List.of(), client.admin().listTopics());
            Await.until("it has asked who there is", () -> first.describesSeen() > 0);
            // This answer follows the list of brokers on the connection, so the stop cannot drop that list.
            assertEquals(List.of(), client.admin().listTopics());
            first.close();
            Await.until("the other one answers", () -> {
                try {
                    return client.admin().listTopics().size() == 1;
                } catch (WeirlogException e) {
                    return false;
                }
            });
        }
    }

    @Test
    void aSilentBrokerDoesNotUseUpTheTime() throws Exception {
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var client = WeirlogClient.connect("127.0.0.1:" + silent.getLocalPort(), first.address())) {
            var begunNanos = System.nanoTime();
            // This broker does not have the call, and says so.
            var controllers = client.controllers();
            var unknown = assertThrows(WeirlogException.class, controllers::export);
            assertEquals(Status.Code.UNIMPLEMENTED, unknown.code());
            assertEquals(List.of(), client.admin().listTopics());
            assertTrue(System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(20), "it took most of the timeout");
        }
    }

    @Test
    void aWriteLeavesABrokerAtWhichItHasTimedOut() throws Exception {
        var timeouts = new AtomicInteger();
        var cutOff = Loopback.serve(new QueueServiceGrpc.QueueServiceImplBase() {
            @Override
            public void put(PutRequest request, StreamObserver<PutResponse> response) {
                timeouts.incrementAndGet();
                response.onError(Problems.toStatus(
                        Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_TIMED_OUT, "no answer")));
            }
        });
        try (var client = WeirlogClient.connect("127.0.0.1:" + cutOff.getPort(), first.address())) {
            var jobs = List.of(ProducerRecord.of("t", "job"));
            // The other broker does not have the call, and says so.
            var unknown =
                    assertThrows(WeirlogException.class, () -> client.queues().put(jobs));
            assertEquals(Status.Code.UNIMPLEMENTED, unknown.code());
            assertEquals(1, timeouts.get());
        } finally {
            cutOff.shutdownNow();
        }
    }

    /// There may be another one long before the request's time is over.
    @Test
    void aLeaderThatHangsIsNotWaitedForAllTheTime() throws Exception {
        first.createTopic("t", 1);
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var client = WeirlogClient.connect(first.address())) {
            first.leader("t", "127.0.0.1:" + silent.getLocalPort(), 4);
            var begunNanos = System.nanoTime();
            var asked = CompletableFuture.supplyAsync(
                    () -> client.admin().listOffsets(List.of(new PartitionRef("t", 0)), StartAt.latest()));
            silent.accept();
            first.lead("t");
            assertEquals(OptionalLong.of(0), asked.join().get(0).offset());
            assertTrue(System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(20), "it took most of the timeout");
        }
    }

    @Test
    void aPortThatIsNoBrokersIsToldInWords() throws Exception {
        try (var web = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var client = WeirlogClient.connect("127.0.0.1:" + web.getLocalPort())) {
            var answering = new Thread(() -> answerAsWebServer(web));
            answering.setDaemon(true);
            answering.start();
            var failure =
                    assertThrows(WeirlogException.class, () -> client.admin().listTopics());
            assertTrue(failure.getMessage().contains("use the port for clients"), failure.getMessage());
        }
    }

    /// As the port between nodes does.
    @Test
    void aPortWithOtherCallsIsToldInWords() throws Exception {
        var other = Loopback.serve();
        try (var client = WeirlogClient.connect("127.0.0.1:" + other.getPort())) {
            var failure =
                    assertThrows(WeirlogException.class, () -> client.admin().listTopics());
            assertTrue(failure.getMessage().contains("use the port for clients"), failure.getMessage());
        } finally {
            other.shutdownNow();
        }
    }

    /// The broker gives up later than the client's last attempt.
    @Test
    void whyAnEarlierAttemptFailedIsToldWhenTheTimeIsOver() throws Exception {
        var asked = new AtomicInteger();
        var busy = Loopback.serve(new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> response) {
                if (asked.incrementAndGet() == 1) {
                    response.onError(Problems.toStatus(Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                            "none of the controllers leads")));
                }
            }
        });
        try (var client = WeirlogClient.builder()
                .bootstrap("127.0.0.1:" + busy.getPort())
                .requestTimeout(Duration.ofSeconds(3))
                .build()) {
            var failure =
                    assertThrows(WeirlogException.class, () -> client.admin().drainBroker(new BrokerId(1)));
            assertEquals("none of the controllers leads", failure.getMessage());
            assertEquals(2, asked.get());
        } finally {
            busy.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void aStoppedBrokerDoesNotEndTheWaitForASlowOne() throws Exception {
        var asked = new AtomicInteger();
        var slow = Loopback.serve(new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> response) {
                if (asked.incrementAndGet() > 1) {
                    response.onNext(DrainBrokerResponse.getDefaultInstance());
                    response.onCompleted();
                }
            }
        });
        var stopped = first.address();
        first.close();
        try (var client = WeirlogClient.connect(stopped, "127.0.0.1:" + slow.getPort())) {
            client.admin().drainBroker(new BrokerId(1));
            assertTrue(asked.get() >= 2);
        } finally {
            slow.shutdownNow();
        }
    }

    private static void answerAsWebServer(ServerSocket web) {
        try (var connection = web.accept()) {
            connection.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
            connection.getOutputStream().flush();
            connection.getInputStream().readAllBytes();
        } catch (IOException e) {
            // The client has heard enough.
            return;
        }
    }

    @Test
    void offsetsOfWhatOthersLeadComeFromThem() {
        first.createTopic("t", 1);
        second.createTopic("t", 1);
        first.leader("t", second.address(), 4);
        try (var client = WeirlogClient.connect(first.address());
                var writer = WeirlogClient.connect(second.address());
                var producer = writer.producer()) {
            producer.send("t", "one").join();
            var partition = client.admin().describeTopic("t").partitions().get(0);
            assertEquals(OptionalLong.of(1), partition.highWatermark());
            second.close();
            partition = client.admin().describeTopic("t").partitions().get(0);
            assertEquals(OptionalLong.empty(), partition.highWatermark());
        }
    }

    @Test
    void thoseThatAreGoneAreForgottenButNeverTheFirst() {
        var brokers = new KnownBrokers(List.of(A), address -> false);
        brokers.learn(List.of(B, C));
        assertEquals(3, brokers.count());
        assertEquals(A, brokers.current());
        brokers.next(A);
        assertEquals(B, brokers.current());
        brokers.next(A);
        assertEquals(B, brokers.current(), "it was another one that failed");
        brokers.learn(List.of(C));
        assertEquals(2, brokers.count());
        assertEquals(A, brokers.current());
    }

    @Test
    void aSilentBrokerIsLeftEvenForOneThatItHasCalledFenced() {
        var brokers = new KnownBrokers(List.of(A, B, C), B::equals);
        brokers.silent(A);
        assertEquals(C, brokers.current());

        brokers = new KnownBrokers(List.of(A, B), B::equals);
        brokers.next(A);
        assertEquals(A, brokers.current());
        brokers.silent(A);
        assertEquals(B, brokers.current());
    }

    @Test
    void theClusterIsAskedNowAndThen() {
        var brokers = new KnownBrokers(List.of(A), address -> false);
        assertTrue(brokers.takeDue(0));
        assertTrue(!brokers.takeDue(Duration.ofSeconds(29).toNanos()));
        assertTrue(brokers.takeDue(Duration.ofSeconds(31).toNanos()));
    }
}
