package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Alerts are understood by Prometheus, fire when they should, and each link to a runbook.
@Tag("side-by-side")
class AlertsTest {
    private static final Path CASES = Repository.ROOT.resolve("deploy/src/test/resources/alerts/weirlog.test.yml");
    private static final Path RUNBOOKS = Repository.ROOT.resolve("docs/runbooks");
    /// The cases cover several days, which takes half a minute on a processor that does nothing else.
    private static final long PROMTOOL_SECONDS_MAX = 300;

    @TempDir
    private Path folder;

    private static List<JsonObject> alerts() {
        List<JsonObject> alerts = new ArrayList<>();
        Documents.walk(Documents.yaml(Expressions.ALERTS), object -> {
            if (object.has("alert")) {
                alerts.add(object);
            }
        });
        return alerts;
    }

    /// Returns the annotation `runbook` of each alert, by the alert's name.
    static Map<String, String> runbooks() {
        return alerts().stream()
                .collect(Collectors.toMap(
                        alert -> Documents.string(alert, "alert"),
                        alert -> Documents.string(alert, "annotations.runbook")));
    }

    /// [LinksTest] checks the anchors of the runbooks.
    @Test
    void eachSaysWhatToDo() {
        var rows = new TreeMap<String, String>();
        for (var alert : alerts()) {
            var name = Documents.string(alert, "alert");
            assertTrue(
                    Set.of("warning", "critical").contains(Documents.string(alert, "labels.severity")),
                    alert::toString);
            assertTrue(!Documents.string(alert, "annotations.summary").isBlank(), alert::toString);
            var explain = Documents.string(alert, "annotations.explain");
            var first = name.startsWith("WeirlogMirror") ? "weirlog mirror status" : "weirlog explain ";
            assertTrue(explain.startsWith(first), alert::toString);
            var command = explain.replaceAll("-- '\\{\\{[^}]*}}'", "NAME").replaceAll("\\{\\{[^}]*}}", "ID");
            var runbook = Documents.match("^docs/runbooks/(\\S+)$", Documents.string(alert, "annotations.runbook"));
            assertSymptomsName(runbook, name, command);
            assertNull(rows.put(name, "| `%s` | `%s` | %s |".formatted(name, command, runbook)), name + " repeats");
        }
        var index = Documents.text(RUNBOOKS.resolve("README.md")).replaceAll("\\[[^]]+]\\(([^)]+)\\)", "$1");
        assertEquals(List.copyOf(rows.values()), Documents.matches("^(\\| `Weirlog.*)$", index), "the index");
    }

    /// The command may stand in a sentence, or in a `sh` block with an example in place of `ID` or `NAME`.
    private static void assertSymptomsName(String runbook, String alert, String command) {
        var page = Documents.text(RUNBOOKS.resolve(runbook.split("#", 2)[0]));
        var symptoms = Documents.match("(?s)^## Symptoms$(.*?)^## ", page).replaceAll("(?s)```text\n.*?```", "");
        assertTrue(symptoms.contains("`" + alert + "`"), () -> runbook + " does not name " + alert);
        var example = Pattern.compile("```sh\n" + command.replaceAll(" (ID|NAME)$", " \\\\S+") + "\n```");
        assertTrue(
                symptoms.contains("`" + command + "`")
                        || example.matcher(symptoms).find(),
                () -> runbook + " does not name " + command);
    }

    @Test
    @Needs(Tool.PROMETHEUS)
    void prometheusUnderstandsAlertsAndDashboards() throws Exception {
        promtool("check", "rules", Expressions.ALERTS.toString());
        var rules = new StringBuilder("groups:\n  - name: dashboards\n    rules:\n");
        var number = 0;
        for (var dashboard : Expressions.dashboards()) {
            for (var expression : Expressions.ofDashboard(dashboard)) {
                rules.append("      - record: panel:%d\n        expr: '%s'\n"
                        .formatted(number++, expression.replace("'", "''")));
            }
        }
        promtool(
                "check",
                "rules",
                Files.writeString(folder.resolve("dashboards.yml"), rules).toString());
    }

    /// Each alert has a case in which it fires; in the first case of all nothing is wrong.
    @Test
    void eachHasACase() {
        var fired = new TreeSet<>(
                Documents.matches("alertname=\"(\\w+)\".*\\R.*\\R +exp_samples: \\[\\{", Documents.text(CASES)));
        var names = new TreeSet<String>();
        alerts().forEach(alert -> names.add(Documents.string(alert, "alert")));
        assertEquals(names, fired);
    }

    @Test
    @Needs(Tool.PROMETHEUS)
    @Tag("long")
    void eachFiresWhenItShould() throws Exception {
        Files.copy(Expressions.ALERTS, folder.resolve("weirlog.rules.yml"));
        promtool(
                "test",
                "rules",
                Files.copy(CASES, folder.resolve("weirlog.test.yml")).toString());
    }

    private static void promtool(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        try (var run = Run.of(new ProcessBuilder(command))) {
            run.success(PROMTOOL_SECONDS_MAX);
        }
    }
}
