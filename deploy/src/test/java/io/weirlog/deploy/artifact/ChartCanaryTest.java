package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import io.weirlog.deploy.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChartCanaryTest {
    private static final String NAME = "weirlog-canary";
    private static final String ENABLED = "canary.enabled=true";

    @Test
    void theCanaryIsAClientThatPrometheusReads() {
        assertEquals(List.of(), Chart.render().all("Deployment"));
        var chart = Chart.render(
                ENABLED,
                "canary.existingSecret=own",
                "metrics.serviceMonitor.enabled=true",
                "networkPolicy.enabled=true",
                "networkPolicy.clients[0].podSelector.matchLabels.app=shop");
        chart.documents().forEach(Manifests::check);
        var selector = Documents.at(chart.get("Deployment", NAME), "spec.selector.matchLabels");
        assertEquals(
                NAME, selector.getAsJsonObject().get("app.kubernetes.io/name").getAsString());
        assertEquals(selector, Documents.at(chart.get("Service", NAME), "spec.selector"));
        assertEquals(selector, Documents.at(chart.get("ServiceMonitor", NAME), "spec.selector.matchLabels"));
        var admitted = new ArrayList<JsonElement>();
        Documents.walk(chart.get("NetworkPolicy", "weirlog"), admitted::add);
        assertTrue(admitted.contains(selector));
    }

    @ParameterizedTest
    @CsvSource({"replicas=5, 3", "canary.extraArgs[0]=--replication-factor=2, 2"})
    void itsReplicasDoNotDependOnWhichPodStartsFirst(String value, int replicas) {
        var container = Chart.container(
                Chart.render(ENABLED, "auth.enabled=false", value).get("Deployment", NAME));
        assertEquals(
                List.of("--replication-factor=" + replicas),
                Documents.strings(container, "command").stream()
                        .filter(word -> word.startsWith("--repl"))
                        .toList());
    }

    @Test
    void itGetsOnlyItsOwnCredentials() {
        var canary = Chart.render(
                        ENABLED,
                        "auth.enabled=true",
                        "tls.enabled=true",
                        "tls.existingSecret=nodes",
                        "tls.clientAuth=required",
                        "canary.existingSecret=own-token",
                        "canary.clientCertificateSecret=own-key",
                        "canary.extraArgs[0]=--interval=1ms")
                .get("Deployment", NAME);
        Manifests.check(canary);
        var text = canary.toString();
        assertEquals(List.of("own-token", "nodes", "own-key"), Documents.matches("\"secretName\":\"([^\"]+)", text));
        assertTrue(text.contains("\"nodes\",\"items\":[{\"key\":\"ca.crt\",\"path\":\"ca.crt\"}]"), text);
        assertFalse(text.contains("secretKeyRef"), text);

        // The command rejects this interval after it has parsed all options, and before it opens a socket.
        var command = Command.run(Documents.strings(Chart.container(canary), "command").stream()
                .skip(1)
                .toArray(String[]::new));
        assertTrue(command.output().contains("--interval must be"), command::output);
    }

    @Test
    void aCanaryWithoutTheRequiredCertificateIsRefused() {
        var refused = assertThrows(
                RuntimeException.class,
                () -> Chart.text(ENABLED, "tls.enabled=true", "tls.existingSecret=nodes", "tls.clientAuth=required"));
        assertTrue(String.valueOf(refused.getMessage()).contains("canary.clientCertificateSecret"), refused::toString);
    }
}
