package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Today's chart renders the Helm commands and values files of the latest release. That release's own chart is the
/// oracle: its objects remain, their immutable fields are equal, and a repeatable rendering stays repeatable.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
class ReleasedChartsTest {
    private static final String MONITORED = "-f values-production.yaml --set metrics.serviceMonitor.enabled=true"
            + " --set tls.enabled=true --set tls.existingSecret=tls";
    private static final String OWN_ADMIN = " --set auth.enabled=true --set auth.existingSecret=mine";
    private static final String CANARY = "--set canary.enabled=true --set auth.enabled=false"
            + " --set metrics.serviceMonitor.enabled=true --set tls.enabled=true --set tls.existingSecret=tls";

    /// The manual describes these combinations in prose.
    private static final List<String> COMBINATIONS = List.of(
            MONITORED + " --set clusterDefaults=safe",
            MONITORED + " --set metrics.serviceMonitor.namespace=monitoring",
            MONITORED + " --set tls.clientAuth=required --set auth.enabled=false",
            MONITORED + " --set tls.http=true --set metrics.plaintext=true",
            MONITORED + " --set schemas.enabled=true --set kafka.enabled=true",
            MONITORED + OWN_ADMIN + " --set image.tag=" + Released.LATEST.version(),
            CANARY + " --set networkPolicy.enabled=true",
            "--set auth.enabled=true --set rbac.create=false",
            "--set check.enabled=false",
            "--set podLabels.team=streams --set hooks.podLabels.team=jobs");

    @TempDir
    private Path folder;

    /// The chart has links to other folders of `deploy`.
    private Path chartOf(Released release) throws Exception {
        var files = Files.createDirectory(folder.resolve(release.version()));
        return Chart.copy(release.extract("deploy", files).resolve("helm/weirlog"), files.resolve("chart"), Map.of());
    }

    /// `--reuse-values` puts the release's defaults in the place of today's.
    private Path reusing(Path released) throws IOException {
        var chart = Chart.copy(folder.resolve("reusing"), Map.of());
        Files.copy(released.resolve("values.yaml"), chart.resolve("values.yaml"), StandardCopyOption.REPLACE_EXISTING);
        return chart;
    }

    @TestFactory
    List<DynamicTest> releasedCommandsStillRender() throws Exception {
        var today = Chart.copy(folder.resolve("today"), Map.of());
        var released = chartOf(Released.LATEST);
        var reusing = reusing(released);
        var commands = documented(Released.LATEST.extract("docs/guides/kubernetes.md", folder), released);
        commands.addAll(COMBINATIONS);
        return commands.stream()
                .map(command -> dynamicTest("helm " + command, () -> {
                    var before = Twice.render(released, released, command);
                    compare(before, Twice.render(today, today, command), command);
                    var reused = Twice.render(reusing, released, command);
                    compare(before, reused, command + ", with reused values");
                    assertEquals(before.first().keySet(), reused.first().keySet(), "no login or policy is added");
                }))
                .toList();
    }

    /// A release that was always upgraded with `--reuse-values` still has the defaults of its first chart.
    @ParameterizedTest
    @EnumSource
    void theDefaultsOfEveryChartAreAccepted(Released release) throws Exception {
        var released = chartOf(release);
        var mirror = " --set mirror.from=east:7171 --set mirror.existingSecret=logins";
        var objects = Twice.render(reusing(released), released, CANARY + mirror).first();
        objects.values().forEach(Manifests::check);
        assertEquals(
                2,
                objects.keySet().stream()
                        .filter(name -> name.startsWith("Deployment "))
                        .count());
    }

    @Test
    void theSchemaAcceptsAllThatItAccepted() throws Exception {
        var released = Documents.json(chartOf(Released.LATEST).resolve("values.schema.json"));
        assertAccepts(released, Documents.json(Chart.FOLDER.resolve("values.schema.json")), "");
    }

    /// A rule is the same, or has become a list that contains it.
    private static void assertAccepts(JsonElement before, @Nullable JsonElement now, String path) {
        if (before instanceof JsonObject rules && now instanceof JsonObject kept) {
            rules.asMap().forEach((name, rule) -> assertAccepts(rule, kept.get(name), path + "/" + name));
        } else if (!path.endsWith("/description")) {
            assertTrue(before.equals(now) || (now instanceof JsonArray any && any.contains(before)), path);
        }
    }

    /// Returns the options of each command on the page, and `-f` for each block and each file of values.
    private static List<String> documented(Path page, Path chart) throws IOException {
        var text = Documents.text(page).replace("\\\n", " ");
        var commands = new ArrayList<>(Documents.matches("^helm (?:install|upgrade|template) \\S+ \\S+(.*)", text));
        assertTrue(commands.size() >= 4, commands::toString);
        for (var block : Documents.matches("^```yaml\n([^`]*)```", text)) {
            commands.add("-f '" + Files.writeString(page.resolveSibling(commands.size() + ".yaml"), block) + "'");
        }
        try (var files = Files.newDirectoryStream(chart, "values*.yaml")) {
            for (var file : files) {
                // Users name the chart's file, or keep their copy of it.
                commands.add("-f " + file.getFileName());
                commands.add("-f '" + file + "'");
            }
        }
        return commands;
    }

    private static void compare(Twice before, Twice now, String command) {
        now.first().values().forEach(Manifests::check);
        before.first().forEach((name, object) -> {
            var successor = now.first().get(name);
            if (successor == null) {
                throw new AssertionError(command + " no longer renders " + name);
            }
            if (name.startsWith("StatefulSet ")) {
                for (var field :
                        List.of("replicas", "selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")) {
                    assertEquals(
                            Documents.at(object, "spec." + field), Documents.at(successor, "spec." + field), command);
                }
            }
        });
        assertEquals(now.first().keySet(), now.second().keySet(), command);
        if (before.differing().isEmpty()) {
            assertEquals(Set.of(), now.differing(), command);
        } else {
            // The release drew a token at each rendering too.
            now.differing().forEach(name -> assertTrue(name.startsWith("Secret "), command + " changes " + name));
        }
    }

    /// The objects of two renderings with the same values, by kind, namespace and name.
    private record Twice(Map<String, JsonObject> first, Map<String, JsonObject> second) {
        /// @param valuesFolder resolves the relative names of files
        static Twice render(Path chart, Path valuesFolder, String options) {
            var files = new ArrayList<Path>();
            var values = new ArrayList<String>();
            var words = Documents.matches("('[^']*'|\\S+)", options).stream()
                    .map(word -> word.replace("'", ""))
                    .iterator();
            while (words.hasNext()) {
                switch (words.next()) {
                    case "-f" ->
                        files.add(valuesFolder.resolve(words.next().replaceFirst("^deploy/helm/weirlog/", "")));
                    case "--set", "--set-string" -> values.addAll(indexed(words.next()));
                    case "--history-max" -> words.next();
                    case "--reuse-values", "--wait" -> {}
                    case String other -> throw new AssertionError("unknown option " + other + " in " + options);
                }
            }
            var set = values.toArray(String[]::new);
            return new Twice(objects(Chart.text(chart, files, set)), objects(Chart.text(chart, files, set)));
        }

        /// Writes a list `key={a,b}` as `key[0]=a` and `key[1]=b`, because [Chart#text] takes single values.
        private static List<String> indexed(String setting) {
            var parts = setting.split("=", 2);
            if (!parts[1].matches("\\{.*}")) {
                return List.of(setting);
            }
            var items = parts[1].substring(1, parts[1].length() - 1).split(",", -1);
            return IntStream.range(0, items.length)
                    .mapToObj(index -> parts[0] + "[" + index + "]=" + items[index])
                    .toList();
        }

        private static Map<String, JsonObject> objects(String text) {
            return Documents.yaml(text).stream().collect(Collectors.toMap(Twice::name, object -> object));
        }

        private static String name(JsonObject object) {
            var metadata = object.getAsJsonObject("metadata");
            var namespace = metadata.has("namespace") ? Documents.string(metadata, "namespace") : Chart.NAMESPACE;
            // A hook is created anew for each run, so its kind may change.
            var hook = metadata.has("annotations")
                    && metadata.getAsJsonObject("annotations").has("weirlog.test/hook");
            var kind = Documents.string(object, "kind");
            var name = Documents.string(metadata, "name");
            // A job's name ends with the hash of its immutable pod, which names the version's image.
            var lasting = kind.equals("Job") ? name.replaceFirst("-\\p{XDigit}{7,8}$", "") : name;
            return (hook ? "hook" : kind) + " " + namespace + "/" + lasting;
        }

        Set<String> differing() {
            return first.entrySet().stream()
                    .filter(one -> !one.getValue().equals(second.get(one.getKey())))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }
    }
}
