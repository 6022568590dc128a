package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// All controllers are gone for longer than any session lasts. Nobody notices who writes, reads, or is in a group,
/// nor do those who come meanwhile. What needs a controller fails at once and names them.
///
/// `-Dweirlog.controllers.away.seconds=600` keeps them away for longer, and takes three of them in place of one.
@Tag("long")
@Timeout(1800)
class ControllersAwayTest {
    private static final Duration AWAY = Duration.ofSeconds(Integer.getInteger("weirlog.controllers.away.seconds", 12));
    private static final int[] CONTROLLERS = AWAY.toMinutes() == 0 ? new int[] {4} : new int[] {4, 5, 6};
    private static final int BROKERS = 3;
    private static final int PARTITIONS = 6;
    private static final int HTTP_PORT = 7174;
    private static final String TOPIC = "served";
    private static final String LATER = "for-those-who-come-later";
    /// What a broker may say of it, however long it lasts.
    private static final int LINES_MAX = 20 + (int) AWAY.toMinutes() * 5;

    @TempDir
    private Path folder;

    @Test
    void whatRunsRunsOn() throws Exception {
        try (var servers = ServerProcesses.onLoopback(
                        folder,
                        BROKERS,
                        "http.port=" + HTTP_PORT,
                        "broker.session.timeout.ms=4000",
                        "auto.leader.rebalance.enable=false",
                        "broker.rack=here");
                var load = new SteadyLoad(TOPIC, PARTITIONS, servers.addresses());
                var readers = new CaughtUpReaders(TOPIC, PARTITIONS);
                var client = servers.client()) {
            startControllers(servers);
            servers.startEach(
                    id -> servers.launchApart(id, CONTROLLERS), brokers().toArray());
            for (var topic : List.of(TOPIC, LATER)) {
                client.admin()
                        .createTopic(new NewTopic(topic, PARTITIONS, BROKERS, Map.of("min.insync.replicas", "2")));
            }
            readers.stream("stream through node 1", servers.address(1), "");
            readers.fetches("fetches from followers", servers.address(2), "here");
            readers.group("earliest", StartAt.earliest(), servers.addresses());
            load.start();
            await("records are acknowledged", () -> !load.takeLatencies().isEmpty());
            var epochs = epochs(client);

            goAway(servers, load);
            var acknowledged = load.finish();
            assertEquals(List.of(), load.unknown());
            await(
                    "every reader has every record",
                    () -> readers.all().stream().allMatch(reader -> reader.hasAll(acknowledged)));
            for (var reader : readers.all()) {
                assertEquals(List.of(), reader.anomalies());
            }
            assertEquals(epochs, epochs(client), "no leadership has moved");
            aBrokerDiesToo(servers, client);
        }
    }

    private static IntStream brokers() {
        return IntStream.rangeClosed(1, BROKERS);
    }

    private static void startControllers(ServerProcesses servers) throws InterruptedException {
        servers.startEach(id -> servers.launchApart(id, CONTROLLERS), CONTROLLERS);
    }

    private static void goAway(ServerProcesses servers, SteadyLoad load) throws Exception {
        var linesBefore = lines(servers);
        long goneNanos = System.nanoTime();
        servers.kill(CONTROLLERS);
        newcomersAreServed(servers);
        changesAreRefused(servers);
        // Late acknowledgements come in a burst, so only the clock proves that the sessions have expired.
        do {
            load.awaitWrites(SteadyLoad.PER_SECOND);
        } while (System.nanoTime() - goneNanos < AWAY.toNanos());
        for (int id = 1; id <= BROKERS; id++) {
            assertEquals("200 ready", readiness(servers.host(id)));
        }
        var latencies = load.takeLatencies();
        System.out.printf(
                "%d s without controllers: %d records acknowledged, the slowest after %d ms%n",
                AWAY.toSeconds(),
                latencies.size(),
                TimeUnit.NANOSECONDS.toMillis(
                        latencies.stream().max(Long::compare).orElseThrow()));

        startControllers(servers);
        for (int id = 1; id <= BROKERS; id++) {
            servers.run(id).line(line -> line.contains("is the active controller, after"));
            var said = servers.run(id).lines();
            assertTrue(
                    said.stream().noneMatch(line -> line.matches(".*(this broker is fenced|is offline).*")),
                    () -> said + ", and the controller: "
                            + servers.run(CONTROLLERS[0]).lines());
            assertTrue(said.size() - linesBefore.get(id - 1) <= LINES_MAX, () -> "too much is said: " + said);
        }
        try (var client = servers.client()) {
            client.admin().createTopic(new NewTopic("made-after-it", 1, BROKERS, Map.of()));
        }
    }

    private static List<Integer> lines(ServerProcesses servers) {
        return brokers().map(id -> servers.run(id).lines().size()).boxed().toList();
    }

    private static String readiness(String host) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://" + host + ":" + HTTP_PORT + "/readyz"))
                    .build();
            var answer = http.send(request, BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body().strip();
        }
    }

    /// A client that connects now, a producer that needs an id, and a group that nobody has heard of.
    private static void newcomersAreServed(ServerProcesses servers) throws InterruptedException {
        for (int id = 1; id <= BROKERS; id++) {
            try (var client = WeirlogClient.connect(servers.address(id));
                    var producer = client.producer(ProducerOptions.builder().build())) {
                producer.send(ProducerRecord.of(LATER, "record " + id)).join();
            }
        }
        try (var client = servers.client();
                var consumer = client.groupConsumer(GroupOptions.builder("newcomers")
                        .topic(LATER)
                        .start(StartAt.earliest())
                        .build())) {
            assertEquals(BROKERS, NumberedTopics.read(consumer, BROKERS).size());
        }
    }

    private static void changesAreRefused(ServerProcesses servers) {
        try (var client = servers.client()) {
            for (var mostMillis : List.of(10_000L, 3_000L)) {
                long askedNanos = System.nanoTime();
                var refusal = assertThrows(
                        WeirlogException.class,
                        () -> client.admin().createTopic(new NewTopic("made-without", 1, 1, Map.of())));
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
                System.out.println("refused after " + millis + " ms: " + refusal.getMessage());
                assertTrue(millis < mostMillis, () -> "it took " + millis + " ms");
                for (int id : CONTROLLERS) {
                    var name = "node " + id + " at " + servers.host(id) + ":7172";
                    assertTrue(String.valueOf(refusal.getMessage()).contains(name), refusal::getMessage);
                }
            }
        }
    }

    /// Nobody can take it out of the in-sync sets, so that writers who want all replicas wait. They go on by
    /// themselves once there is a controller.
    private static void aBrokerDiesToo(ServerProcesses servers, WeirlogClient client) throws InterruptedException {
        servers.kill(CONTROLLERS);
        servers.run(BROKERS).kill();
        try (var producer = client.producer(ProducerOptions.builder().build())) {
            var waiting = new ArrayList<CompletableFuture<Acknowledgement>>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                waiting.add(producer.send(ProducerRecord.of(LATER, "waits").toPartition(partition)));
            }
            startControllers(servers);
            long backNanos = System.nanoTime();
            waiting.forEach(CompletableFuture::join);
            System.out.printf(
                    "writers went on %d ms after the controllers%n",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - backNanos));
        }
    }

    private static long epochs(WeirlogClient client) {
        return client.admin().describeTopic(TOPIC).partitions().stream()
                .mapToLong(PartitionDescription::leaderEpoch)
                .sum();
    }
}
