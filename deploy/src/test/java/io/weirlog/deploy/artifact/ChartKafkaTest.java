package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The way of Kafka's clients to the brokers. What these tell them is in [ChartPodsTest].
class ChartKafkaTest {
    private static final String[] LOAD_BALANCERS = {
        "kafka.enabled=true", "kafka.external.enabled=true", "kafka.external.host=kafka-{broker}.example.org"
    };
    private static final String[] NODE_PORTS = {
        "kafka.enabled=true", "kafka.external.enabled=true", "kafka.external.type=NodePort"
    };

    private static String[] with(String[] values, String... more) {
        return Stream.of(values, more).flatMap(Arrays::stream).toArray(String[]::new);
    }

    /// The one port of that name; empty if there is none.
    private static Optional<JsonObject> port(JsonObject object, String path, String name) {
        return Documents.objects(object, path).stream()
                .filter(port -> Documents.string(port, "name").equals(name))
                .findFirst();
    }

    @Test
    void clientsInsideBeginAtTheServiceForClients() {
        for (var service : List.of("weirlog", "weirlog-nodes")) {
            var without = Chart.render().get("Service", service);
            assertEquals(Optional.empty(), port(without, "spec.ports", "kafka"));
            var chart = Chart.render("kafka.enabled=true", "kafka.port=9192");
            var port =
                    port(chart.get("Service", service), "spec.ports", "kafka").orElseThrow();
            assertEquals("9192", Documents.string(port, "port"));
        }
    }

    @Test
    void eachBrokerHasAServiceOfItsOwnForClientsOutside() {
        var chart = Chart.render(
                with(LOAD_BALANCERS, "replicas=4", "kafka.external.annotations.name=kafka-{broker}.example.org"));
        var container = Chart.container(chart.get("StatefulSet", "weirlog"));
        assertTrue(port(container, "ports", "kafka-external").isPresent());
        for (int broker = 0; broker < 4; broker++) {
            var service = chart.get("Service", "weirlog-kafka-" + broker);
            var selector = Documents.at(service, "spec.selector").getAsJsonObject();
            assertEquals(
                    "weirlog-" + broker,
                    selector.get("statefulset.kubernetes.io/pod-name").getAsString());
            assertEquals("kafka-" + broker + ".example.org", Documents.string(service, "metadata.annotations.name"));
            assertTrue(Documents.at(service, "spec.publishNotReadyAddresses").getAsBoolean());
            var port = Documents.objects(service, "spec.ports").getFirst();
            assertEquals("kafka-external", Documents.string(port, "targetPort"));
        }
        assertEquals(Optional.empty(), chart.find("Service", "weirlog-kafka-4"));
    }

    @Test
    void nodePortsFollowEachOther() {
        var chart = Chart.render(with(NODE_PORTS, "kafka.external.nodePort=31000"));
        var ports = IntStream.range(0, 3)
                .mapToObj(broker -> chart.get("Service", "weirlog-kafka-" + broker))
                .map(service -> Documents.objects(service, "spec.ports").getFirst())
                .map(port -> Documents.at(port, "nodePort").getAsInt())
                .toList();
        assertEquals(List.of(31_000, 31_001, 31_002), ports);
    }

    /// More brokers must not restart those that run.
    @Test
    void thePodsDoNotDependOnHowManyThereAre() {
        var templates = IntStream.of(3, 5)
                .mapToObj(replicas -> Chart.render(with(LOAD_BALANCERS, "replicas=" + replicas)))
                .map(chart -> Documents.at(chart.get("StatefulSet", "weirlog"), "spec.template"))
                .toList();
        assertEquals(templates.getFirst(), templates.getLast());
    }

    /// `helm upgrade --reuse-values` keeps the values of a release that knew nothing of Kafka.
    @Test
    void aReleaseOfBeforeHasTheSameDefaults() {
        var known = Chart.render(NODE_PORTS);
        var before = Chart.render(with(
                NODE_PORTS,
                "kafka.port=null",
                "kafka.external.port=null",
                "kafka.external.host=null",
                "kafka.external.nodePort=null",
                "kafka.external.trafficPolicy=null",
                "kafka.external.annotations=null",
                "kafka.external.loadBalancerSourceRanges=null"));
        assertEquals(known, before);
    }

    @Test
    void theNetworkPolicyLetsClientsIn() {
        var policy =
                Chart.render(with(LOAD_BALANCERS, "networkPolicy.enabled=true")).get("NetworkPolicy", "weirlog");
        var forClients = Documents.objects(policy, "spec.ingress").get(1);
        var ports = new TreeSet<String>();
        Documents.objects(forClients, "ports").forEach(port -> ports.add(Documents.string(port, "port")));
        assertEquals(Set.of("7171", "9092", "9094"), ports);
        // The production checklist connects from a broker's pod to the others.
        var forNodes = Documents.objects(policy, "spec.ingress").getFirst();
        assertEquals(
                List.of("internal", "raft", "7171", "9092"),
                Documents.objects(forNodes, "ports").stream()
                        .map(port -> Documents.string(port, "port"))
                        .toList());
    }

    @Test
    void theCertificateNamesEachBroker() {
        var issuer =
                new String[] {"tls.enabled=true", "tls.certManager.enabled=true", "tls.certManager.issuerRef.name=ca"};
        var names = Chart.render(with(LOAD_BALANCERS, issuer)).get("Certificate", "weirlog");
        assertTrue(Documents.strings(names, "spec.dnsNames")
                .containsAll(List.of("kafka-0.example.org", "kafka-1.example.org", "kafka-2.example.org")));
        var address = Chart.render(with(with(NODE_PORTS, issuer), "kafka.external.host=10.1.2.3"))
                .get("Certificate", "weirlog");
        assertEquals(List.of("127.0.0.1", "10.1.2.3"), Documents.strings(address, "spec.ipAddresses"));
        assertRefused("kafka.external.host is needed with tls.certManager", with(NODE_PORTS, issuer));
    }

    private static void assertRefused(String named, String... values) {
        var refused = assertThrows(IllegalStateException.class, () -> Chart.text(values));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        kafka.external.host=log.example.org | kafka.external.host must say at which name clients reach each broker
        kafka.external.host=                | kafka.external.host must say at which name clients reach each broker
        kafka.port=7171                     | kafka.port is 7171, which is a port of listeners too
        kafka.external.port=9092            | kafka.external.port is 9092, which is kafka.port or
        external.port=9094                  | kafka.external.port is 9094, which is external.port too
        """)
    void whatMakesNoSenseIsRefused(String value, String named) {
        assertRefused(named, with(LOAD_BALANCERS, "external.enabled=true", value));
    }

    /// Pods that still run the version before read the new file when they restart during an upgrade.
    @Test
    void theFileThatAllPodsShareStaysAsItWas() {
        assertEquals(
                Chart.render().file("weirlog.yaml"),
                Chart.render(LOAD_BALANCERS).file("weirlog.yaml"));
    }

    /// What Helm prints at the end.
    @Test
    void theNotesSayWhereClientsBegin(@TempDir Path folder) throws IOException {
        var copy = Chart.copy(folder, Map.of(Chart.CONFIGURATION, "dict", Chart.STATEFUL_SET, "dict"));
        Files.copy(copy.resolve("templates/NOTES.txt"), copy.resolve("files/notes.txt"));
        Files.writeString(copy.resolve("templates/notes.yaml"), """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: notes}
            data: {text: {{ tpl (.Files.Get "files/notes.txt") . | quote }}}
            """);
        assertEquals(List.of(), bootstraps(copy));
        var inside = "weirlog.streams.svc.cluster.local:9092";
        assertEquals(
                List.of(inside, "kafka-0.example.org:9094,kafka-1.example.org:9094,kafka-2.example.org:9094"),
                bootstraps(copy, LOAD_BALANCERS));
        assertEquals(
                List.of(inside, "log.example.org:30092,log.example.org:30093,log.example.org:30094"),
                bootstraps(copy, with(NODE_PORTS, "kafka.external.host=log.example.org")));
        assertEquals(List.of(inside, "MACHINE:30092"), bootstraps(copy, NODE_PORTS));

        var registry = "://weirlog.streams.svc.cluster.local:8081";
        assertTrue(Chart.text(copy, "schemas.enabled=true").contains("schema.registry.url=http" + registry));
        assertTrue(
                Chart.text(copy, "schemas.enabled=true", "tls.enabled=true", "tls.existingSecret=own", "tls.http=false")
                        .contains("schema.registry.url=https" + registry));
    }

    private static List<String> bootstraps(Path copy, String... values) {
        var notes = new Chart(Documents.yaml(Chart.text(copy, values))).get("ConfigMap", "notes");
        return Documents.matches("bootstrap\\.servers=([^\\s]*[^\\s,])", Documents.string(notes, "data.text"));
    }
}
