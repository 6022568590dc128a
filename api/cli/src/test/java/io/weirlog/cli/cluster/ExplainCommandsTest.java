package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.CommandsBase;
import io.weirlog.client.Explanation;
import io.weirlog.client.Finding;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Questions to one node, and how the answers look.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class ExplainCommandsTest extends CommandsBase {
    @AutoClose
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = TestNode.start(folder);
        node.create("orders", 2);
        node.write("orders", 1, 0, 3);
    }

    @Override
    protected String bootstrapServer() {
        return node.clientAddress();
    }

    @Test
    void eachQuestionHasAnAnswer() {
        assertEquals(
                List.of("Partition orders-0 is led by broker 1; 1 of 1 replica in sync.", "no problems found"),
                lines("explain partition orders 0"));
        assertEquals(
                "Topic orders has 2 partitions: 2 with a leader, 2 with all replicas in sync.",
                lines("explain topic orders").getFirst());
        assertTrue(lines("explain append orders 1").stream().anyMatch(line -> line.contains("replicate ")));
        assertTrue(lines("explain cluster").getFirst().contains("1 broker"));
        assertTrue(lines("explain broker 1").getFirst().startsWith("Broker 1 is online"));
        assertTrue(run("explain group nobody").err().contains("nobody"));
        assertTrue(run("explain transaction none").err().contains("none"));
        assertTrue(run("explain partition orders 2").err().contains("partition 2"));
    }

    @Test
    void aUserIsToldWhichRuleIsMissing() {
        assertTrue(lines("explain user eve --write orders").contains("    weirlog acl add eve --write orders"));
        assertEquals(
                "User eve has no password and 0 rules of its own.",
                lines("explain user eve").getFirst());
        assertTrue(
                run("explain user eve --write orders --read orders").err().contains("specify exactly one operation"));
        var json = JsonParser.parseString(
                        lines("explain user eve --write orders -o json").getFirst())
                .getAsJsonObject();
        var finding = json.getAsJsonArray("findings").get(0).getAsJsonObject();
        assertEquals("ACCESS_RULE_MISSING", finding.get("kind").getAsString());
        assertEquals("eve", finding.getAsJsonObject("about").get("principal").getAsString());
    }

    @Test
    void aFindingIsSaidInLines() {
        var since = Instant.parse("2026-01-31T12:04:11.123Z");
        var finding = new Finding(
                "NO_LEADER",
                "it has\nno leader",
                Optional.of(since),
                true,
                "nobody is there",
                "Start a broker.",
                List.of("weirlog broker list"),
                Map.of());
        assertEquals(
                List.of(
                        "it is ill",
                        "",
                        "it has no leader",
                        "  since: 2026-01-31T12:04:11Z or earlier, 1 h 1 min ago",
                        "  cause: nobody is there",
                        "  to do: Start a broker.",
                        "    weirlog broker list",
                        "",
                        "and 7 more"),
                ExplanationOutput.text(new Explanation("it is ill", List.of(finding), 7), since.plusSeconds(3_665))
                        .lines()
                        .toList());
    }

    @Test
    void consequencesStandBelowTheirCauseAndDestructiveCommandsAreMarked() {
        var cause = new Finding("A", "It is down.", Optional.empty(), false, "", "", List.of("look"), Map.of());
        var effect = new Finding(
                "B",
                "It is offline.",
                Optional.empty(),
                false,
                "",
                "",
                List.of("look", "elect"),
                Map.of(),
                "CRITICAL",
                OptionalInt.of(0),
                Map.of("elect", "This loses records."));
        var explanation = new Explanation("it is ill", List.of(cause, effect), 0);
        assertEquals(
                List.of(
                        "It is down.",
                        "    look",
                        "  effect: It is offline.",
                        "    last resort: This loses records.",
                        "      elect"),
                ExplanationOutput.text(explanation, Instant.EPOCH)
                        .lines()
                        .skip(2)
                        .toList());
        var json = ExplanationOutput.json(explanation)
                .getAsJsonArray("findings")
                .get(1)
                .getAsJsonObject();
        assertEquals(0, json.get("caused_by").getAsInt());
        assertTrue(json.getAsJsonObject("command_warnings").has("elect"));
        assertEquals(0, json.getAsJsonObject("about").size());
        // Programs written for 0.2.0 match eight components.
        assertTrue(effect instanceof Finding(var kind, var _, var _, var _, var _, var _, var _, var _)
                && kind.equals("B"));
    }
}
