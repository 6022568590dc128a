package io.weirlog.cli.migrate;

import static io.weirlog.client.AccessOperation.ALTER;
import static io.weirlog.client.AccessOperation.READ;
import static io.weirlog.client.QuotaKey.BYTES_READ_PER_SECOND;
import static io.weirlog.client.QuotaKey.BYTES_WRITTEN_PER_SECOND;
import static io.weirlog.client.QuotaKey.PARTITIONS_CREATED_PER_MINUTE;
import static io.weirlog.client.ResourceType.CLUSTER;
import static io.weirlog.client.ResourceType.GROUP;
import static io.weirlog.client.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.client.Access;
import io.weirlog.client.AccessRule;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.QuotaSubject.Part;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `migrate --access` with a node's Kafka port as the source.
@Tag("slow")
@Timeout(120)
class MigrateAccessTest {
    private static final QuotaSubject ANN = new QuotaSubject(Optional.of(Part.named("ann")), Optional.of(Part.DEFAULT));

    private final int kafkaPort = FreePorts.next();

    @AutoClose
    private TestNode source;

    @AutoClose
    private TestNode target;

    private Access original;
    private Access copy;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        source = TwoClusters.servingKafka(folder.resolve("source"), kafkaPort).start();
        target = TestNode.start(folder.resolve("target"));
        original = source.client().admin().access();
        copy = target.client().admin().access();
    }

    private Console migrate(String... options) {
        var arguments = new ArrayList<>(List.of("migrate", "--access", "--from", "127.0.0.1:" + kafkaPort));
        arguments.addAll(List.of("-b", target.clientAddress()));
        arguments.addAll(List.of(options));
        return Console.run(arguments.toArray(String[]::new));
    }

    /// Returns the number of items in each state.
    private Map<String, Integer> states(int code, String... options) {
        var all = new ArrayList<>(List.of(options));
        all.addAll(List.of("-o", "json"));
        var done = migrate(all.toArray(String[]::new));
        assertEquals(code, done.code(), done.err());
        var states = new TreeMap<String, Integer>();
        JsonParser.parseString(done.out())
                .getAsJsonObject()
                .getAsJsonArray("items")
                .forEach(
                        item -> states.merge(item.getAsJsonObject().get("state").getAsString(), 1, Integer::sum));
        return states;
    }

    @Test
    void aPlanChangesNothingAndASecondRunFindsEverythingThere() {
        var many = IntStream.range(0, 1_000)
                .mapToObj(number -> AccessRule.allow("user-" + number, READ, GROUP, "*"))
                .toList();
        original.alterRules(List.of(), many, true);
        var rules = List.of(
                AccessRule.allow("ann", READ, TOPIC, "orders-*").from("10.0.0.1"),
                AccessRule.allow("*", READ, TOPIC, "orders-secret").denied(),
                AccessRule.allow("CN=ops,O=Example", ALTER, CLUSTER, AccessRule.CLUSTER));
        original.alterRules(List.of(), rules, true);
        original.alterQuota(
                ANN, Map.of(BYTES_WRITTEN_PER_SECOND, 1_000.0, PARTITIONS_CREATED_PER_MINUTE, 30.0), Set.of());

        assertEquals(Map.of("to move", 1_005), states(0, "--dry-run"));
        assertEquals(List.of(), copy.listRules(Optional.empty()));
        assertEquals(List.of(), copy.listQuotas());
        assertEquals(Map.of("moved", 1_005), states(0));
        assertEquals(original.listRules(Optional.empty()), copy.listRules(Optional.empty()));
        assertEquals(original.listQuotas(), copy.listQuotas());
        assertEquals(Map.of("already there", 1_005), states(0));
    }

    @Test
    void aRequestPercentageIsStoredAndSaidToHaveNoEffect() {
        original.setRequestPercentage(ANN, OptionalDouble.of(50));
        var done = migrate().succeeded();
        assertTrue(done.err().contains("request_percentage has no effect"), done.err());
        assertEquals(Map.of(ANN, 50.0), copy.listRequestPercentages());
        assertEquals(Map.of("already there", 1), states(0));

        var listed = Console.run("quota", "list", "-b", target.clientAddress()).out();
        assertTrue(listed.contains("request_percentage 50 (no effect)"), listed);
        Console.run("quota", "delete", "--user", "ann", "--default-client-id", "-b", target.clientAddress())
                .succeeded();
        assertEquals(List.of(), copy.listQuotas());
    }

    @Test
    void whatCannotBeMovedIsNamedAndNoRightIsWidened() {
        original.createUser("ann", "pencil".toCharArray());
        original.roles().create("interns");
        var groups = AccessRule.allow("ann", READ, GROUP, "shop");
        var news = AccessRule.allow("*", READ, TOPIC, "news");
        var denial =
                AccessRule.allowRole("interns", READ, TOPIC, "orders-secret").denied();
        original.alterRules(
                List.of(), List.of(groups, news, denial, AccessRule.allow("ann", READ, TOPIC, "orders-*")), true);
        original.alterQuota(ANN, Map.of(BYTES_WRITTEN_PER_SECOND, 1_000.0, BYTES_READ_PER_SECOND, 1_000.0), Set.of());
        copy.alterQuota(ANN, Map.of(BYTES_WRITTEN_PER_SECOND, 500.0, BYTES_READ_PER_SECOND, 2_000.0), Set.of());

        var done = migrate();
        assertEquals(1, done.code());
        for (var line : List.of(
                "acl Role:interns DENY READ topic orders-secret: only principals of the type User",
                "acl User:ann ALLOW READ topic prefix orders-: it may be limited by a denial",
                "acl User:* ALLOW READ topic news: it would serve",
                "quota user=ann,client-id=<default> producer_byte_rate=1000: Weirlog has a lower limit",
                "password ann: Kafka does not reveal passwords")) {
            assertTrue(done.err().contains(line), done.err());
        }
        assertEquals(List.of(groups), copy.listRules(Optional.empty()));
        assertEquals(
                List.of(new Quota(ANN, Map.of(BYTES_WRITTEN_PER_SECOND, 500.0, BYTES_READ_PER_SECOND, 1_000.0))),
                copy.listQuotas());

        original.alterRules(List.of(groups), List.of(), true);
        assertTrue(migrate("--anonymous").err().contains("rules that only Weirlog has stay in force"));
        assertEquals(Set.of(groups, news), Set.copyOf(copy.listRules(Optional.empty())));
        assertEquals(2, migrate("--finish").code());
    }
}
