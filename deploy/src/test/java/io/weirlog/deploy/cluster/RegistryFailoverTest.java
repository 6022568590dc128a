package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Twenty clients register at three brokers while the registry's leaders are killed. No id has two schemas and no
/// schema two ids (S1), and each acknowledged id is readable at once at every broker that answers (S2).
@Tag("long")
@Timeout(900)
class RegistryFailoverTest {
    private static final int BROKERS = 3;
    private static final int CLIENTS = 20;
    private static final int KILLS = 4;
    private static final String REGISTRY = "__schemas";
    private static final Pattern FIELD = Pattern.compile("\"(f\\d+)\"");
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    /// The pause leaves processor time to a starting node.
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final AtomicInteger tickets = new AtomicInteger();
    private final Map<Integer, String> schemaById = new ConcurrentHashMap<>();
    private final Map<String, Integer> idBySchema = new ConcurrentHashMap<>();
    private final Set<Version> acknowledged = ConcurrentHashMap.newKeySet();
    /// For each client, its registrations that all brokers have shown at once.
    private final AtomicIntegerArray readEverywhere = new AtomicIntegerArray(CLIENTS);

    private final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
    private volatile String lastError = "none";

    private record Version(String subject, int number, int id) {}

    @Test
    void idsSurviveTheirLeaders(@TempDir Path folder) throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, BROKERS, "schemas.port=8081")) {
            servers.startAll();
            try (var operator = servers.client();
                    var threads = new LoadThreads()) {
                IntStream.range(0, CLIENTS)
                        .forEach(one -> threads.start("client-" + one, () -> work(servers, one, threads)));
                for (int kill = 0; kill < KILLS; kill++) {
                    awaitProgress();
                    killLeader(servers, operator);
                }
                awaitProgress();
                threads.finish();
            }
            // A broker's cache could hide the loss of an id.
            servers.killAll();
            servers.startAll();
            servers.addresses().forEach(this::readAll);
        }
        assertEquals(List.of(), List.copyOf(anomalies));
        System.out.printf(
                "%d versions of %d schemas outlasted %d leaders%n", acknowledged.size(), idBySchema.size(), KILLS);
    }

    private static WeirlogClient connect(String address) {
        return WeirlogClient.builder()
                .bootstrap(List.of(address))
                .bootstrapOnly(true)
                .requestTimeout(Duration.ofSeconds(15))
                .build();
    }

    /// Registers at one broker, and reads at all.
    private void work(ServerProcesses servers, int client, LoadThreads threads) {
        var brokers =
                servers.addresses().stream().map(RegistryFailoverTest::connect).toList();
        try {
            while (threads.goesOnAfter(PAUSE)) {
                // Four clients race for each schema, two in each of two subjects.
                int ticket = tickets.getAndIncrement();
                var subject = "s" + ticket / 200 + "-" + ticket % 2;
                answers("registering", () -> {
                    int id = register(brokers.get(client % BROKERS), subject, "f" + ticket / 4);
                    if (brokers.stream().filter(broker -> reads(broker, id)).count() == BROKERS) {
                        readEverywhere.incrementAndGet(client);
                    }
                    return true;
                });
            }
        } catch (RuntimeException e) {
            anomalies.add("client " + client + " crashed: " + e);
        } finally {
            brokers.forEach(WeirlogClient::close);
        }
    }

    private int register(WeirlogClient broker, String subject, String field) {
        var text = "{'type':'record','name':'R','fields':[{'name':'" + field + "','type':'int','default':0}]}";
        var schema =
                SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
        var version = broker.schemas().register(subject, schema);
        note(version.getId(), schema);
        acknowledged.add(new Version(subject, version.getVersion(), version.getId()));
        return version.getId();
    }

    private boolean reads(WeirlogClient broker, int id) {
        return answers("reading the id " + id, () -> {
            note(id, broker.schemas().get(id).getSchema());
            return true;
        });
    }

    private void note(int id, SchemaDefinition schema) {
        var name = FIELD.matcher(schema.getText())
                .results()
                .findFirst()
                .map(found -> found.group(1))
                .orElse(schema.getText());
        var knownName = schemaById.computeIfAbsent(id, _ -> name);
        int knownId = idBySchema.computeIfAbsent(name, _ -> id);
        if (!knownName.equals(name) || knownId != id) {
            anomalies.add("%d is %s, but %d was %s and %s had %d".formatted(id, name, id, knownName, name, knownId));
        }
    }

    /// A kill explains every failure but a refusal by the registry itself.
    private boolean answers(String what, BooleanSupplier call) {
        try {
            return call.getAsBoolean();
        } catch (WeirlogException e) {
            lastError = what + ": " + e;
            if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA
                    || e.reason() == ErrorReason.ERROR_REASON_SCHEMA_REFUSED) {
                anomalies.add(what + ": " + e);
            }
            return false;
        }
    }

    private void awaitThat(String what, BooleanSupplier condition) {
        await(() -> what + "; last error: " + lastError, WAIT_MAX, () -> {
            assertEquals(List.of(), List.copyOf(anomalies));
            return answers(what, condition);
        });
    }

    private void awaitProgress() {
        var before = IntStream.range(0, CLIENTS).map(readEverywhere::get).toArray();
        awaitThat(
                "each client has read three more of its ids at all brokers",
                () -> IntStream.range(0, CLIENTS).allMatch(client -> readEverywhere.get(client) >= before[client] + 3));
    }

    private void killLeader(ServerProcesses servers, WeirlogClient operator) throws InterruptedException {
        var leader = new AtomicInteger();
        awaitThat("all replicas are in sync", () -> {
            var partition =
                    operator.admin().describeTopic(REGISTRY).partitions().getFirst();
            partition.leader().ifPresent(found -> leader.set(found.broker().value()));
            return partition.leader().isPresent() && partition.inSyncReplicas().size() == BROKERS;
        });
        servers.run(leader.get()).kill();
        int before = idBySchema.size();
        awaitThat("the other two accept new schemas", () -> idBySchema.size() >= before + 2 * CLIENTS);
        servers.start(leader.get());
    }

    /// The list also has the versions whose answers were lost.
    private void readAll(String address) {
        try (var broker = connect(address)) {
            var listed = new HashSet<Version>();
            var all = ListSchemaVersionsRequest.newBuilder()
                    .setIncludeSchemas(true)
                    .build();
            awaitThat("the versions are listed at " + address, () -> {
                for (var version : broker.schemas().versions(all)) {
                    note(version.getId(), version.getSchema());
                    listed.add(new Version(version.getSubject(), version.getVersion(), version.getId()));
                }
                return true;
            });
            var lost = acknowledged.stream()
                    .filter(version -> !listed.contains(version))
                    .toList();
            assertTrue(lost.isEmpty(), () -> address + " has lost " + lost);
            for (int id : schemaById.keySet()) {
                awaitThat("the id " + id + " is read at " + address, () -> reads(broker, id));
            }
        }
    }
}
