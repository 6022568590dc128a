package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The source of the metrics token if the user supplies only the super user's secret.
@Tag("long")
@Tag("side-by-side")
class ChartTokenJobTest {
    private static String[] values(String more) {
        return ("auth.enabled=true auth.existingSecret=mine metrics.serviceMonitor.enabled=true"
                        + " metrics.serviceMonitor.namespace=monitoring " + more)
                .strip()
                .split(" ", -1);
    }

    private static JsonObject job(String more) {
        return Chart.render(values(more)).all("Job").getFirst();
    }

    private static List<String> each(Chart chart, String kind, String path) {
        return chart.all(kind).stream().map(one -> Documents.string(one, path)).toList();
    }

    @Test
    void aJobFillsTheSecretsAndMayTouchNoOthers() {
        var chart = Chart.render(values(""));
        assertEquals(chart, Chart.render(values("")));
        chart.documents().forEach(Manifests::check);
        chart.all("Secret").forEach(secret -> assertFalse(secret.has("data")));
        for (var kind : List.of("Secret", "Role", "RoleBinding")) {
            assertEquals(List.of(Chart.NAMESPACE, "monitoring"), each(chart, kind, "metadata.namespace"));
        }
        var rules = Documents.yaml(
                "{apiGroups: [''], resources: [secrets], resourceNames: [weirlog-metrics], verbs: [get, patch]}");
        chart.all("Role").forEach(role -> assertEquals(rules, Documents.objects(role, "rules")));
        assertEquals(each(chart, "Role", "metadata.name"), each(chart, "RoleBinding", "roleRef.name"));

        var job = chart.all("Job").getFirst();
        var account = Documents.string(Chart.pod(job), "serviceAccountName");
        assertTrue(chart.find("ServiceAccount", account).isPresent());
        var subjects = Documents.yaml("{kind: ServiceAccount, name: " + account + ", namespace: streams}");
        chart.all("RoleBinding").forEach(binding -> assertEquals(subjects, Documents.objects(binding, "subjects")));
        assertEquals(
                List.of("weirlog", "token", "fill-secret", "weirlog-metrics", "streams", "monitoring"),
                Documents.strings(Chart.container(job), "command"));
        assertFalse(job.toString().contains("mine"), "the job does not get the super user's token");

        var broker = Chart.pod(chart.get("StatefulSet", "weirlog"));
        assertNotEquals(account, Documents.string(broker, "serviceAccountName"));
        var volume = Documents.objects(broker, "volumes").getLast();
        assertEquals("weirlog-metrics", Documents.string(volume, "secret.secretName"));
        assertTrue(Documents.at(volume, "secret.optional").getAsBoolean(), "a failed job stops no broker");
    }

    /// Kubernetes refuses to change the pod of an existing job.
    @ParameterizedTest
    @ValueSource(
            strings = {"image.tag=9.0.0", "commonLabels.a=b", "tolerations[0].operator=Exists", "nodeSelector.a=b"})
    void aChangedJobHasAnotherName(String change) {
        assertNotEquals(Documents.string(job(""), "metadata.name"), Documents.string(job(change), "metadata.name"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"image.tag=0.3.0", "rbac.create=false"})
    void theChartDrawsTheTokenIfNoJobCanRun(String obstacle) {
        assertEquals(64, renderedToken(Chart.text(values(obstacle))).length());
    }

    /// Helm would delete a token that an earlier revision rendered and the next one omits.
    @Test
    void helmWithAClusterDrawsTheTokenOnceAndKeepsIt(@TempDir Path folder) throws IOException {
        var empty = Chart.copy(folder.resolve("empty"), Map.of(Chart.ALL_SECRETS, "dict \"items\" list"));
        var token = renderedToken(Chart.text(empty, values("")));
        var installed = Chart.copy(
                folder.resolve("installed"), Map.of(Chart.SECRET, "dict \"data\" (dict \"token\" \"" + token + "\")"));
        assertEquals(token, renderedToken(Chart.text(installed, values(""))));
    }

    private static String renderedToken(String manifests) {
        var chart = new Chart(Documents.yaml(manifests));
        assertEquals(List.of(), chart.all("Job"));
        assertEquals(List.of(), chart.all("Role"));
        var tokens = each(chart, "Secret", "data.token");
        assertEquals(List.of(tokens.getFirst(), tokens.getFirst()), tokens);
        return tokens.getFirst();
    }
}
