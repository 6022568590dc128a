package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The source of tokens: a job if the chart is only rendered, and the manifest if Helm sees Kubernetes.
@Tag("long")
@Tag("side-by-side")
class ChartTokenJobTest {
    private static String[] values(String more) {
        return ("auth.enabled=true auth.existingSecret=mine metrics.serviceMonitor.enabled=true"
                        + " metrics.serviceMonitor.namespace=monitoring check.enabled=false " + more)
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

    @Test
    void theChartDrawsTheTokenIfNoJobCanRun() {
        assertEquals(64, renderedToken(Chart.text(values("rbac.create=false"))).length());
    }

    @Test
    void theProductionValuesRenderEqualManifests() {
        assertEquals(Chart.renderFile("values-production.yaml"), Chart.renderFile("values-production.yaml"));
    }

    @Test
    void helmDrawsTheTokenOnceAndUpdatesItsCopyWithoutHooks(@TempDir Path folder) throws IOException {
        var installed = new Chart(List.of()).upgrade(folder, values(""));
        assertEquals(
                List.of(false, false),
                installed.all("Secret").stream().map(ChartTokenJobTest::isHook).toList());
        assertEquals(List.of(), installed.all("Role"));
        assertEquals(
                installed.all("Secret"), installed.upgrade(folder, values("")).all("Secret"));

        installed.all("Secret").getFirst().getAsJsonObject("data").addProperty("token", "bmV3");
        var replaced = installed.upgrade(folder, values(""));
        assertTrue(replaced.all("Secret").stream().noneMatch(ChartTokenJobTest::isHook));
        assertEquals(List.of("bmV3", "bmV3"), each(replaced, "Secret", "data.token"));
    }

    @Test
    void theCheckOfARollbackKnowsTheTokensThatWereJustDrawn(@TempDir Path folder) throws IOException {
        var chart = new Chart(List.of()).upgrade(folder, "auth.enabled=true");
        for (var name : List.of("weirlog-admin", "weirlog-metrics")) {
            assertEquals(
                    Documents.string(chart.get("Secret", name), "data.token"),
                    Documents.string(chart.get("Secret", "weirlog-check-rollback"), "data." + name));
        }
    }

    /// Helm would delete a token that an earlier revision rendered and the next one omits.
    @Test
    void aTokenWithoutADigestStaysInTheManifestUntilItIsReplaced(@TempDir Path folder) throws IOException {
        var older = new Chart(Documents.yaml("""
                kind: Secret
                metadata: {name: weirlog-admin, namespace: streams}
                data: {token: b2xk}
                """));
        var chart = older.upgrade(folder, "auth.enabled=true").upgrade(folder, "auth.enabled=true");
        var secret = chart.get("Secret", "weirlog-admin");
        assertFalse(isHook(secret));
        assertEquals("b2xk", Documents.string(secret, "data.token"));
        assertEquals("b2xk", Documents.string(chart.get("Secret", "weirlog-check-rollback"), "data.weirlog-admin"));

        secret.getAsJsonObject("data").addProperty("token", "bmV3");
        assertTrue(chart.upgrade(folder, "auth.enabled=true")
                .find("Secret", "weirlog-admin")
                .isEmpty());
    }

    private static boolean isHook(JsonObject secret) {
        return Documents.at(secret, "metadata.annotations").getAsJsonObject().has("weirlog.test/hook");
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
