package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The jobs that apply the value `declare`, and the logins of the chart's own pods.
class ChartDeclareTest {
    private static final String TOPIC = "declare.topics.orders.partitions=1";
    private static final String CANARY = "canary.enabled=true";
    private static final String MIRROR = "mirror.from=east:7171 mirror.sharedSecret=pair";

    @TempDir
    private Path folder;

    private static Chart render(String values) {
        return Chart.render(values.split(" ", -1));
    }

    private static List<JsonObject> jobs(Chart chart) {
        return chart.all("Job").stream()
                .filter(job -> Documents.string(job, "metadata.name").startsWith("weirlog-apply"))
                .toList();
    }

    private static String declaration(JsonObject job) {
        return Documents.at(job, "spec.template.metadata.annotations")
                .getAsJsonObject()
                .get("files.weirlog.io/declare.yaml")
                .getAsString();
    }

    private static JsonObject users(Chart chart) {
        return Documents.yaml(declaration(jobs(chart).getFirst())).getFirst().getAsJsonObject("users");
    }

    @Test
    void theCommandAcceptsTheGuidesValuesAndFindsEachSecret() throws IOException {
        var guide = Documents.text(Repository.ROOT.resolve("docs/guides/kubernetes.md"));
        var values =
                Files.writeString(folder.resolve("values.yaml"), Documents.match("```yaml\n(declare:[^`]+)", guide));
        var more =
                MIRROR + " apply.standby=true apply.checkSchedule=@daily declare.users.ann.password-secret=people/ann";
        var chart = Chart.renderFile(values.toString(), (more + " " + CANARY).split(" ", -1));
        chart.documents().forEach(Manifests::check);
        var job = jobs(chart).getFirst();
        var mounted = new TreeSet<String>();
        Documents.walk(Chart.pod(job), source -> {
            if (source.get("secret") instanceof JsonObject secret && secret.has("items")) {
                var item = Documents.objects(secret, "items").getFirst();
                var path = Documents.string(item, "path");
                assertEquals(Documents.string(secret, "name") + "/" + Documents.string(item, "key"), path);
                mounted.add(path);
            }
        });
        assertEquals(
                Set.of("shop/token", "people/ann", "pair/token", "weirlog-canary/token", "weirlog-mirror/token"),
                mounted);
        for (var path : mounted) {
            Files.createDirectories(folder.resolve(path).getParent());
            Files.writeString(folder.resolve(path), path.repeat(4));
        }
        var file = folder.resolve("declare.yaml");
        Files.writeString(file, declaration(job).replace("/etc/weirlog-secrets/", ""));
        assertEquals(
                List.of("sh", "/etc/weirlog/apply.sh", "--standby", "/etc/weirlog/declare.yaml"),
                Documents.strings(Chart.container(job), "command"));
        Command.run("apply", "--offline", "--standby", file.toString()).success();
    }

    /// A hook alone would wait for pods that wait for it. An ordinary job alone could fail unnoticed.
    @Test
    void anOrdinaryJobAppliesAndAHookReports() throws IOException {
        var jobs = jobs(new Chart(List.of()).upgrade(folder, TOPIC));
        assertEquals(
                List.of(List.of("post-install,post-upgrade"), List.of()),
                jobs.stream()
                        .map(job -> Documents.matches("test/hook\":\"([^\"]+)", job.toString()))
                        .toList());
        assertEquals(jobs.getFirst().get("spec"), jobs.getLast().get("spec"));
    }

    @Test
    void eachRevisionHasItsOwnJob() throws IOException {
        var first = jobs(render(TOPIC));
        assertEquals(1, first.size(), "without Helm, the hook would be a second ordinary job");
        assertEquals(first, jobs(render(TOPIC)));
        var name = Documents.string(first.getFirst(), "metadata.name");
        var second =
                new Chart(Documents.yaml(Chart.text(Chart.copy(folder, Map.of("$.Release.Revision", "2")), TOPIC)));
        for (var next : List.of(second, render(TOPIC + "0"))) {
            assertNotEquals(name, Documents.string(jobs(next).getFirst(), "metadata.name"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "declare=null",
                TOPIC + " apply.enabled=false",
                TOPIC + " maintenance.pods[0]=weirlog-1",
                CANARY + " " + MIRROR + " auth.enabled=false",
                CANARY + " canary.existingSecret=own mirror.from=east:7171 mirror.existingSecret=own",
                CANARY + " canary.clientCertificateSecret=own tls.enabled=true tls.existingSecret=a"
                        + " tls.clientAuth=optional"
            })
    void nothingIsApplied(String values) {
        assertFalse(render(values + " apply.checkSchedule=@daily").toString().contains("declare.yaml"));
    }

    @Test
    void theValuesOfAnOlderReleaseApplyNothing() {
        assertFalse(render("declare=null apply=null").toString().contains("declare.yaml"));
    }

    @ParameterizedTest
    @CsvSource({"canary, weirlog-canary", "mirror, mirror-target"})
    void aPodOfTheChartLogsInWithADrawnToken(String pod, String user) {
        var chart = render(CANARY + " " + MIRROR);
        var secret = "weirlog-" + pod;
        assertTrue(chart.find("Secret", secret).isPresent());
        assertEquals(
                List.of("/etc/weirlog-secrets/" + secret + "/token"),
                Documents.strings(users(chart), user + ".token-files"));
        var deployment = chart.get("Deployment", secret).toString();
        assertTrue(deployment.contains("\"token\",\"secret\":{\"secretName\":\"" + secret + '"'), deployment);
        assertTrue(deployment.contains("--token-file=/etc/weirlog-auth/token"), deployment);
    }

    @Test
    void aSiteWithoutAMirrorOnlyLetsTheOtherOneRead() {
        assertEquals(
                Set.of("mirror-source"),
                users(render("mirror.sharedSecret=pair")).keySet());
    }

    @Test
    void theCanarysRightsFollowItsTopic() {
        var users = users(render(CANARY + " canary.extraArgs[0]=--topic=west.weirlog-canary-2"));
        assertEquals(List.of("west.weirlog-canary-2"), Documents.strings(users, "weirlog-canary.write"));
    }
}
