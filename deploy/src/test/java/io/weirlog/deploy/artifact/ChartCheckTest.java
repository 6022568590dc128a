package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The job before a change asks the right question, and draws the right conclusion from each answer.
@Tag("long")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of pods are for Linux")
class ChartCheckTest {
    private static final String WEIRLOG = """
            #!/bin/sh
            case $2 in
            --config) [ "$ANSWER" != invalid ] ;;
            --dry-run | --offline) echo "$*;" && [ "$ANSWER" != undeclarable ] || exit 2 ;;
            check-change) echo "$WEIRLOG_BOOTSTRAP_SERVER $*;" && exit "$ANSWER" ;;
            esac
            """;

    @TempDir
    private Path folder;

    /// The running release has four brokers. A numeric answer is the exit code of `weirlog cluster check-change`.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        check          | replicas=5                                    | 0       | 0 | 0,1,2,3,4 --controllers 0,1,2
        check          | replicas=5                                    | 0       | 0 | --wait 30s;
        check          | config.shards=2                               | 0       | 0 | --restart 3,2,1,0;
        check          | config.shards=2 updateStrategy.partition=2    | 0       | 0 | --restart 3,2;
        check          | config.shards=2 updateStrategy.type=OnDelete  | 0       | 0 | --wait 30s;
        check          | listeners.client.port=7000                    | 0       | 0 | weirlog:7171 cluster
        check          | config.shards=2                               | 1       | 1 | REFUSED
        check          | config.shards=2                               | 3       | 0 | WARNING
        check          | replicas=3                                    | 3       | 1 | start the cluster first
        check          | controllers.replicas=1                        | 3       | 1 | start the cluster first
        check          | config.shard=2                                | invalid | 1 | correct the keys
        check          | maintenance.pods[0]=weirlog-0                 | 1       | 0 | stops no pod
        check          | maintenance.pods[0]=weirlog-0 config.shards=2 | 1       | 1 | REFUSED
        check          | maintenance.pods[0]=weirlog-0 replicas=3      | 1       | 1 | REFUSED
        check          | declare.topics.a.partitions=2                 | 0       | 0 | --dry-run --skip-secrets /etc
        check          | declare.topics.a.partitions=2 replicas=5      | 0       | 0 | --offline --skip-secrets /etc
        check          | declare.topics.a.partitions=2            | undeclarable | 1 | declare cannot be applied
        check-rollback | replicas=3                                    | 1       | 1 | status=pending-rollback
        check-rollback | maintenance.pods[0]=weirlog-0                 | 0       | 1 | would hold weirlog-0
        check-rollback | persistence.size=50Gi                         | 0       | 1 | other volumes
        check-rollback | persistence.size=102400Mi                     | 0       | 0 | --wait 30s;
        """)
    void theJobJudgesAChange(String name, String values, String answer, int exitCode, String printed) throws Exception {
        var next = new Chart(List.of()).upgrade(folder, ("replicas=4 " + values).split(" ", -1));
        var running = new Chart(List.of()).upgrade(folder, "replicas=4");
        assertVerdict(running, next.get("Job", "weirlog-" + name), answer, exitCode, printed);
    }

    /// Argo CD only renders the chart, so the job alone sees the running release. One of 0.6.0 lacks two facts.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        none                        | replicas=3                                    | 0 | check-change
        replicas=3                  | replicas=3                                    | 0 | check-change
        auth.mode=observe           | auth.mode=observe                             | 0 | check-change
        auth.mode=observe           | replicas=3                                    | 1 | switch on auth.enabled,
        auth.enabled=false          | replicas=3                                    | 1 | switch on auth.enabled,
        auth.enabled=false          | auth.enabled=true                             | 0 | check-change
        networkPolicy.enabled=false | auth.enabled=false                            | 1 | switch on networkPolicy.enabled,
        0.6.0                       | replicas=3                                    | 1 | auth.enabled and networkPolicy
        0.6.0                       | auth.enabled=false networkPolicy.enabled=true | 0 | check-change
        """)
    void theJobLetsNoDefaultLockClientsOut(String running, String values, int exitCode, String printed)
            throws Exception {
        var live = running.contains("=") ? Chart.render(running) : Chart.render();
        var facts = live.get("ConfigMap", "weirlog").getAsJsonObject("data").keySet();
        facts.removeIf(
                fact -> running.equals("none") || (running.equals("0.6.0") && fact.matches("auth|networkPolicy")));
        var job = Chart.render(values.split(" ", -1)).all("Job").stream()
                .filter(one -> Documents.string(one, "metadata.name").startsWith("weirlog-check-"))
                .findFirst();
        assertVerdict(live, job.orElseThrow(), "0", exitCode, printed);
    }

    private void assertVerdict(Chart running, JsonObject job, String answer, int exitCode, String printed)
            throws Exception {
        var files = mount("weirlog", job, "spec.template.metadata.annotations");
        mount("weirlog-release", running.get("ConfigMap", "weirlog"), "data");
        Files.setPosixFilePermissions(
                Files.writeString(files.resolve("weirlog"), WEIRLOG), PosixFilePermissions.fromString("rwxr-xr-x"));
        var builder = new ProcessBuilder("sh", files.resolve("check.sh").toString());
        builder.environment().clear();
        builder.environment().putAll(Chart.environment(job, "check", ""));
        builder.environment().put("PATH", files + ":/usr/bin:/bin");
        builder.environment().put("ANSWER", answer);
        try (var run = Run.of(builder)) {
            assertEquals(exitCode, run.exitCode(), run::output);
            assertTrue(run.output().contains(printed), run::output);
        }
    }

    private Path mount(String name, JsonObject object, String path) throws IOException {
        var mounted = Files.createDirectory(folder.resolve(name));
        for (var file : Documents.at(object, path).getAsJsonObject().entrySet()) {
            Files.writeString(
                    mounted.resolve(file.getKey().replaceFirst(".*/", "")),
                    file.getValue().getAsString());
        }
        return mounted;
    }

    @Test
    void theJobGetsTheTokenOfTheRunningBrokers() throws IOException {
        var job = Chart.render("auth.enabled=true", "auth.existingSecret=former")
                .upgrade(folder, "auth.enabled=true", "auth.existingSecret=next")
                .get("Job", "weirlog-check");
        var secrets = Documents.objects(Chart.container(job), "env").stream()
                .filter(one -> Documents.string(one, "name").equals("RUNNING_TOKEN"))
                .map(one -> Documents.string(one, "valueFrom.secretKeyRef.name"));
        assertEquals(List.of("former"), secrets.toList());
    }

    @Test
    void hooksInheritNothingThatFitsOnlyABroker() throws IOException {
        var values = Files.writeString(folder.resolve("values.yaml"), """
            podAnnotations:
              container.apparmor.security.beta.kubernetes.io/weirlog: runtime/default
              vault.hashicorp.com/agent-inject: "true"
              kuma.io/sidecar-injection: disabled
            extraEnvVars:
              - {name: ACTION, value: brokers-only}
              - {name: MEMORY, valueFrom: {resourceFieldRef: {containerName: weirlog, resource: limits.memory}}}
            """);
        var chart = Chart.renderFile(values.toString());
        var brokers = chart.get("StatefulSet", "weirlog").toString();
        var hooks = chart.documents().stream()
                .filter(one -> Documents.string(one, "kind").matches("Job|Pod"))
                .toList()
                .toString();
        for (var text : List.of("apparmor", "agent-inject", "brokers-only", "containerName")) {
            assertTrue(brokers.contains(text) && !hooks.contains(text), text);
        }
        assertTrue(hooks.contains("sidecar-injection") && hooks.contains("limits.memory"), hooks);
    }

    @Test
    void hooksInheritThePlacementOfBrokersUnlessTheyHaveTheirOwn() {
        var chart = Chart.render(
                "auth.enabled=true",
                "tolerations[0].key=streams",
                "nodeSelector.pool=brokers",
                "hooks.nodeSelector.pool=jobs",
                "podAnnotations.team=shop");
        for (var pod : hookPods(chart)) {
            assertEquals(Documents.yaml("key: streams"), Documents.objects(pod, "spec.tolerations"));
            assertEquals("jobs", Documents.string(pod, "spec.nodeSelector.pool"));
            assertEquals("shop", Documents.string(pod, "metadata.annotations.team"));
        }
    }

    /// A quota refuses pods without a limit, and Kubernetes refuses a request above the limit.
    @ParameterizedTest
    @CsvSource({"2, 100m", "1500m, 100m", "50m, 50m", "0.05, 0.05"})
    void hooksInheritTheCpuLimitOfBrokers(String limit, String request) {
        for (var pod : hookPods(Chart.render("auth.enabled=true", "resources.limits.cpu=" + limit))) {
            var container = Documents.objects(pod, "spec.containers").getFirst();
            assertEquals(limit, Documents.string(container, "resources.limits.cpu"));
            assertEquals(request, Documents.string(container, "resources.requests.cpu"));
        }
    }

    @Test
    void hooksInheritTheLabelsThatInjectNoSidecar() {
        var values = "auth.enabled=true podLabels.team=shop podLabels.sidecar-injection=enabled";
        var own = "app.kubernetes.io/name: weirlog-test\napp.kubernetes.io/instance: weirlog\n";
        for (var pod : hookPods(Chart.render(values.split(" ", -1)))) {
            assertEquals(Documents.yaml(own + "team: shop").getFirst(), Documents.at(pod, "metadata.labels"));
        }
        for (var pod : hookPods(Chart.render((values + " hooks.podLabels.role=job").split(" ", -1)))) {
            assertEquals(Documents.yaml(own + "role: job").getFirst(), Documents.at(pod, "metadata.labels"));
        }
    }

    private static List<JsonObject> hookPods(Chart chart) {
        var pods = chart.documents().stream()
                .filter(one -> Documents.string(one, "kind").matches("Job|Pod"))
                .map(one -> one.getAsJsonObject("spec").has("template")
                        ? Documents.at(one, "spec.template").getAsJsonObject()
                        : one)
                .toList();
        assertEquals(4, pods.size());
        return pods;
    }
}
