package io.weirlog.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class EmbeddedBrokerTest {
    private static final Duration THREAD_END_MAX = Duration.ofSeconds(60);
    private static final String STARTED = "the embedded broker listens at ";

    /// All that this process has now.
    static List<Path> folders() throws IOException {
        var prefix = "weirlog-test-" + ProcessHandle.current().pid() + "-";
        try (var files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }

    /// A test may stop the broker early, to see what its program does without one.
    @Test
    void leavesNothingAndMayBeClosedTwice() throws IOException {
        var broker = EmbeddedBroker.start();
        try (broker) {
            var topic = broker.createTopic(1);
            try (var producer = broker.client().producer()) {
                producer.send(topic, "hello").join();
            }
            assertEquals(1, broker.awaitRecords(topic, 1).size());
            assertFalse(folders().isEmpty());
        }
        assertEquals(List.of(), folders());
        broker.close();
    }

    @Test
    void aTestWaitsForJobs() {
        try (var broker = EmbeddedBroker.start();
                var producer = broker.client().producer()) {
            var queue = broker.createQueue();
            producer.send(queue, "good").join();
            producer.send(queue, "bad").join();
            broker.client().worker(queue, job -> job.text().equals("good") ? JobResult.done() : JobResult.retry("bad"));
            assertEquals(1, broker.awaitJobs(queue, 2).dead());
            assertEquals(
                    "bad",
                    broker.awaitRecords(queue + ".dead", 1).get(0).valueText().orElseThrow());
        }
    }

    /// There the classes are loaded first, which takes most of the time.
    @Test
    @Tag("slow")
    void startsInAFreshProcess() throws Exception {
        var started = startInProcess(Path.of(System.getProperty("java.home"), "bin/java"));
        assertEquals(0, started.exitCode(), started.output());
        assertTrue(started.output().contains(STARTED), started.output());
    }

    @Test
    void servesKafkasClientsWithTheSameTopics() throws Exception {
        var properties = new Properties();
        try (var broker = EmbeddedBroker.start()) {
            properties.put("bootstrap.servers", broker.kafkaAddress());
            try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("created-by-itself", "ann", "two books"))
                        .get();
            }
            var record = broker.awaitRecords("created-by-itself", 1).get(0);
            assertEquals("two books", record.valueText().orElseThrow());
        }
    }

    @Test
    void takesSettingsOfANode() throws IOException {
        try (var broker = EmbeddedBroker.start(Map.of("num.partitions", "5", "kafka.port", "off"))) {
            broker.client().admin().createTopic(NewTopic.named("wide"));
            assertEquals(
                    5,
                    broker.client().admin().describeTopic("wide").partitions().size());
            assertThrows(IllegalStateException.class, broker::kafkaAddress);
        }
        var wrong =
                assertThrows(IllegalArgumentException.class, () -> EmbeddedBroker.start(Map.of("num.partitons", "5")));
        assertTrue(wrong.toString().contains("did you mean num.partitions?"), wrong::toString);
        assertEquals(List.of(), folders());
    }

    @Test
    @Tag("slow")
    void givesBackThreadsAndFolderWhetherItStartsOrNot() throws Exception {
        // Libraries start threads that they share among all brokers of a process.
        useABroker();
        var before = Set.copyOf(Thread.getAllStackTraces().keySet());
        useABroker();
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (var key : List.of("client.port", "kafka.port")) {
                var settings = Map.of(key, Integer.toString(taken.getLocalPort()));
                assertThrows(IllegalStateException.class, () -> EmbeddedBroker.start(settings));
            }
        }
        assertEquals(List.of(), folders());
        for (var thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().startsWith("weirlog")) {
                thread.join(THREAD_END_MAX.toMillis());
                assertFalse(thread.isAlive(), thread::getName);
            }
        }
    }

    private static void useABroker() {
        try (var broker = EmbeddedBroker.start()) {
            assertEquals(List.of(), broker.awaitRecords(broker.createTopic(1), 0));
        }
    }

    /// Somebody whose tests run on Java 17 must not have to guess from a class file's version.
    @Test
    void olderJavaSaysWhatIsWrong() throws Exception {
        var compiledFor = Files.readString(Path.of("../../pom.xml"));
        assertTrue(compiledFor.contains(
                "<maven.compiler.release>" + EmbeddedBroker.JAVA_VERSION_MIN + "</maven.compiler.release>"));
        var refused = assertThrows(IllegalStateException.class, () -> EmbeddedBroker.requireJava(17));
        assertTrue(refused.toString().contains("run on Java 17"), refused::toString);

        var older = Path.of("/usr/lib/jvm/java-17-openjdk-amd64/bin/java");
        Assumptions.assumeTrue(Files.isExecutable(older), "Debian's Java 17 is not here");
        var started = startInProcess(older);
        assertNotEquals(0, started.exitCode());
        assertTrue(started.output().contains(refused.toString()), started.output());
    }

    private record Ended(int exitCode, String output) {}

    private static Ended startInProcess(Path java) throws IOException, InterruptedException {
        var process = new ProcessBuilder(
                        java.toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StartsABroker.class.getName())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }

    /// The program of such a process.
    static final class StartsABroker {
        private StartsABroker() {}

        public static void main(String[] arguments) {
            try (var broker = EmbeddedBroker.start()) {
                System.out.println(STARTED + broker.address());
            }
        }
    }
}
