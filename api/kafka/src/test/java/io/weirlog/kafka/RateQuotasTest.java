package io.weirlog.kafka;

import static io.weirlog.kafka.GreedyClients.RECORD_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.ResourceType;
import io.weirlog.kafka.GreedyClients.Client;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each rate quota against greedy clients of each protocol, all at once on one node, with a user for each case.
///
/// Clients count the values in their answers, and two ratios must hold within 10 %:
/// - **start**, the first ten seconds. The documented bound is eleven seconds' worth, since an idle user has saved one,
///   and one request more. The ratio is to eleven seconds' worth, and has only this upper limit: a cold JVM is slow.
/// - **steady**, ten later seconds against ten seconds' worth. A stall of the machine moves answers from one window
///   into the next, so further windows follow until each case has had a good one. The use since the start must keep to
///   the documented bound after each.
@Tag("slow")
@Timeout(230)
class RateQuotasTest {
    private static final int WINDOW_SECONDS = 10;
    private static final int STEADY_WINDOWS_MAX = 8;
    private static final double TOLERANCE = 0.1;
    private static final int BYTES_PER_SECOND = 100_000;
    private static final int REQUESTS_PER_SECOND = 5;
    /// Their requests together take ten seconds of a quota. One that waits for fifteen is served on credit.
    private static final int KAFKA_CONNECTIONS = 50;
    private static final int LARGE_BYTES = 200_000;

    private final CountDownLatch stop = new CountDownLatch(1);
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();

    private interface Opening {
        Client open(String token) throws Exception;
    }

    /// @param unit what one request counts for
    private record Case(String name, QuotaKey key, int unit, int parallel, Opening opening, AtomicLong used) {
        double rate() {
            return key == QuotaKey.REQUESTS_PER_SECOND ? REQUESTS_PER_SECOND : BYTES_PER_SECOND;
        }
    }

    private static Case writing(String name, int bytes, int parallel, Opening opening) {
        return new Case(
                "write: " + name, QuotaKey.BYTES_WRITTEN_PER_SECOND, bytes, parallel, opening, new AtomicLong());
    }

    private static Case reading(String name, int parallel, Opening opening) {
        return new Case(
                "read: " + name, QuotaKey.BYTES_READ_PER_SECOND, RECORD_BYTES, parallel, opening, new AtomicLong());
    }

    private static Case asking(String name, int parallel, Opening opening) {
        return new Case("requests: " + name, QuotaKey.REQUESTS_PER_SECOND, 1, parallel, opening, new AtomicLong());
    }

    private static List<Case> cases(GreedyClients clients) {
        var topic = GreedyClients.WRITTEN;
        return List.of(
                writing("Produce stream", RECORD_BYTES, 1, token -> clients.produceStream(token, RECORD_BYTES)),
                writing("Produce streams", RECORD_BYTES, 200, token -> clients.produceStream(token, RECORD_BYTES)),
                writing("Append", RECORD_BYTES, 200, token -> clients.append(token, topic, RECORD_BYTES)),
                writing("Append of 200 kB", LARGE_BYTES, 200, token -> clients.append(token, topic, LARGE_BYTES)),
                writing("Write", RECORD_BYTES, 200, clients::write),
                writing("HTTP", RECORD_BYTES, 4, clients::httpAppend),
                writing("Kafka connection", RECORD_BYTES, 1, clients::kafkaProduce),
                writing("Kafka connections", RECORD_BYTES, KAFKA_CONNECTIONS, clients::kafkaProduce),
                reading("Consume stream", 1, clients::consumeStream),
                reading("Consume streams", 200, clients::consumeStream),
                reading("Fetch", 200, clients::fetch),
                reading("HTTP", 4, clients::httpFetch),
                reading("Kafka connection", 1, clients::kafkaFetch),
                reading("Kafka connections", KAFKA_CONNECTIONS, clients::kafkaFetch),
                asking("Produce streams", 20, token -> clients.produceStream(token, 10)),
                asking("Append", 200, token -> clients.append(token, topic, 10)),
                asking("Fetch", 200, clients::fetch),
                asking("Write", 20, clients::write),
                asking("ListTopics", 200, clients::listTopics),
                asking("HTTP", 4, clients::httpListTopics),
                asking("Kafka connections", KAFKA_CONNECTIONS, clients::kafkaMetadata));
    }

    @Test
    void eachQuotaHoldsWithinTenPercentOverTenSeconds(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder)
                        .with(NodeKeys.HTTP_PORT, "0")
                        .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                        .start();
                var clients = new GreedyClients(node)) {
            try {
                var cases = cases(clients);
                var threads = prepare(node, clients, cases);
                long startNanos = System.nanoTime();
                threads.forEach(Thread::start);
                measure(cases, startNanos);
            } finally {
                stop.countDown();
            }
        }
        assertEquals(List.of(), faults.stream().distinct().limit(30).toList());
    }

    private List<Thread> prepare(TestNode node, GreedyClients clients, List<Case> cases) throws Exception {
        var configs = Map.of("durability", "page-cache");
        node.create(GreedyClients.WRITTEN, 1, configs);
        node.create(GreedyClients.READ, 1, configs);
        var access = node.client().admin().access();
        access.alterRules(
                List.of(),
                List.of(AccessRule.allow(AccessRule.ANY, AccessOperation.ALL, ResourceType.TOPIC, AccessRule.ANY)),
                true);
        var loader = access.createToken("loader", Duration.ofHours(1), "").text();
        var filling = clients.append(loader, GreedyClients.READ, RECORD_BYTES);
        // Enough for one stream during all windows.
        for (int i = 0; i < (STEADY_WINDOWS_MAX + 2) * WINDOW_SECONDS * BYTES_PER_SECOND / RECORD_BYTES; i++) {
            assertEquals(RECORD_BYTES, filling.next());
        }
        clients.write(loader).next(); // The first one creates the topic of transactions.
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < cases.size(); i++) {
            var one = cases.get(i);
            var user = "user-" + i;
            var token = access.createToken(user, Duration.ofHours(1), "").text();
            for (int count = 0; count < one.parallel(); count++) {
                var client = one.opening().open(token);
                threads.add(Thread.ofVirtual().unstarted(() -> run(one, client)));
            }
            var subject = new QuotaSubject(Optional.of(QuotaSubject.Part.named(user)), Optional.empty());
            access.alterQuota(subject, Map.of(one.key(), one.rate()), Set.of());
        }
        return threads;
    }

    private void run(Case one, Client client) {
        try {
            long pauseMillis = 0;
            while (!stop.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                try {
                    long bytes = client.next();
                    one.used().addAndGet(one.key() == QuotaKey.REQUESTS_PER_SECOND ? Long.signum(bytes) : bytes);
                    pauseMillis = bytes == 0 ? 500 : 0;
                } catch (StatusRuntimeException e) {
                    var problem = Problems.fromThrowable(e);
                    if (!problem.hasRetryDelay()) {
                        throw e;
                    }
                    pauseMillis = 1_000 * (problem.getRetryDelay().getSeconds() + 1);
                }
            }
        } catch (Exception e) {
            if (stop.getCount() > 0) {
                faults.add(one.name() + ": " + e);
            }
        }
    }

    private void measure(List<Case> cases, long startNanos) throws InterruptedException {
        var start = new double[cases.size()];
        var steady = new double[cases.size()];
        var before = new long[cases.size()];
        double beforeSeconds = 0;
        boolean isOpen = true;
        for (int window = 0; window <= STEADY_WINDOWS_MAX && isOpen && (window < 2 || faults.isEmpty()); window++) {
            var _ = stop.await(WINDOW_SECONDS, TimeUnit.SECONDS);
            var used = cases.stream().mapToLong(one -> one.used().get()).toArray();
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            isOpen = false;
            for (int i = 0; i < cases.size(); i++) {
                var one = cases.get(i);
                double allowed = one.rate() * (seconds + 1);
                if (used[i] > Math.max((1 + TOLERANCE) * allowed, allowed + one.unit())) {
                    faults.add(one.name() + " is beyond its bound");
                }
                if (window == 0) {
                    start[i] = used[i] / allowed;
                } else if (!isGood(steady[i])) {
                    steady[i] = (used[i] - before[i]) / (one.rate() * (seconds - beforeSeconds));
                }
                isOpen |= !isGood(steady[i]);
            }
            before = used;
            beforeSeconds = seconds;
        }
        for (int i = 0; i < cases.size(); i++) {
            var one = cases.get(i);
            System.out.printf(
                    Locale.ROOT,
                    "%-30s x %3d: start %5.2f, steady %5.2f%n",
                    one.name(),
                    one.parallel(),
                    start[i],
                    steady[i]);
            if (!isGood(steady[i])) {
                faults.add(one.name() + " has no steady window");
            }
        }
    }

    private static boolean isGood(double ratio) {
        return Math.abs(ratio - 1) <= TOLERANCE;
    }
}
