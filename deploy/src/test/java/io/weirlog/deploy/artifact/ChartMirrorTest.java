package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.*;

import com.google.gson.*;
import io.weirlog.deploy.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChartMirrorTest {
    private static final String NAME = "weirlog-mirror";
    private static final String FROM = "mirror.from=east.invalid:7171";
    private static final String SECRET = "mirror.existingSecret=logins";

    private static List<String> command(Chart chart) {
        return Documents.strings(Chart.container(chart.get("Deployment", NAME)), "command");
    }

    @Test
    void theMirrorIsAClientThatPrometheusReads() {
        assertEquals(List.of(), Chart.render(SECRET).all("Deployment"));
        var chart = Chart.render(
                FROM,
                SECRET,
                "canary.enabled=true",
                "canary.existingSecret=own",
                "metrics.serviceMonitor.enabled=true",
                "networkPolicy.enabled=true",
                "networkPolicy.clients[0].podSelector.matchLabels.app=shop");
        chart.documents().forEach(Manifests::check);
        var selector = Documents.at(chart.get("Deployment", NAME), "spec.selector.matchLabels");
        assertEquals(
                NAME, selector.getAsJsonObject().get("app.kubernetes.io/name").getAsString());
        assertEquals(selector, Documents.at(chart.get("Service", NAME), "spec.selector"));
        assertEquals(selector, Documents.at(chart.get("NetworkPolicy", NAME), "spec.podSelector.matchLabels"));
        var monitor = chart.get("ServiceMonitor", NAME);
        assertEquals(selector, Documents.at(monitor, "spec.selector.matchLabels"));
        assertTrue(monitor.toString().contains("\"job\",\"replacement\":\"mirror\""), monitor::toString);
        var admitted = new ArrayList<JsonElement>();
        Documents.walk(chart.get("NetworkPolicy", "weirlog"), admitted::add);
        assertTrue(admitted.contains(selector));
    }

    @ParameterizedTest
    @CsvSource({"mirror.tmpSizeLimit=null, 10Gi", "mirror.tmpSizeLimit=1Ti, 1Ti"})
    void keyChecksHaveRoomForTheirFiles(String value, String limit) {
        var mirror = Chart.render(FROM, SECRET, value).get("Deployment", NAME);
        assertEquals(List.of(limit), Documents.matches("\"sizeLimit\":\"([^\"]+)", mirror.toString()));
    }

    @Test
    void topicsAndConfigsArriveAsTheyWereGiven() {
        var command = command(Chart.render(
                FROM,
                "auth.enabled=false",
                "mirror.fromTls=false",
                "mirror.fromToken=false",
                "mirror.skipTopics[0]=tmp-.*$",
                "mirror.configs.segment\\.bytes=1073741824"));
        assertEquals(
                List.of("--skip-topic=helm-test", "--skip-topic=tmp-.*$$", "--config=segment.bytes=1073741824"),
                command.subList(command.indexOf("--from-bootstrap-only") + 1, command.size()));
    }

    @Test
    void itGetsOnlyItsOwnCredentials() {
        var chart = Chart.render(
                FROM,
                SECRET,
                "auth.enabled=true",
                "tls.enabled=true",
                "tls.existingSecret=nodes",
                "tls.clientAuth=required",
                "mirror.clientCertificateSecret=own-key",
                "mirror.fromCertificateSecret=other-key",
                "mirror.configs.durability=fsync",
                "mirror.extraArgs[0]=--interval=1ms");
        var mirror = chart.get("Deployment", NAME);
        Manifests.check(mirror);
        var text = mirror.toString();
        assertEquals(
                List.of("logins", "nodes", "own-key", "other-key"),
                Documents.matches("\"secretName\":\"([^\"]+)", text));
        assertTrue(text.contains("\"nodes\",\"items\":[{\"key\":\"ca.crt\",\"path\":\"ca.crt\"}]"), text);
        assertFalse(text.contains("secretKeyRef"), text);
        var folders = Documents.matches("=(/etc/[^/]+)/", String.join("\n", command(chart)));
        assertEquals(8, folders.size());
        folders.forEach(folder -> assertTrue(text.contains("\"mountPath\":\"" + folder + '"'), folder));

        // The command rejects this interval after it has parsed all options, and before it opens a socket.
        var command = Command.run(command(chart).stream().skip(1).toArray(String[]::new));
        assertTrue(command.output().contains("--interval must be"), command::output);
    }

    @ParameterizedTest
    @CsvSource({
        "mirror.fromTls=false, mirror.sharedSecret",
        "mirror.fromToken=false, mirror.sharedSecret",
        "mirror.sharedSecret=a declare.topics.orders.partitions=1, set apply.standby",
        "mirror.sharedSecret=a apply.standby=false declare.users.mirror-target.read=a, remove it from declare.users",
        "mirror.existingSecret=a tls.enabled=true tls.existingSecret=b tls.clientAuth=required, mirror.clientCertificateSecret",
        "mirror.existingSecret=a mirror.fromTls=false mirror.fromCertificateSecret=b, mirror.fromTls",
        "mirror.existingSecret=a mirror.from=east, from"
    })
    void aMirrorThatCannotWorkIsRefused(String values, String named) {
        var refused = assertThrows(RuntimeException.class, () -> Chart.text((FROM + " " + values).split(" ", -1)));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }
}
