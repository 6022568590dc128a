package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The chart's tokens and certificates, and who gets which.
@Tag("slow")
@Tag("side-by-side")
class ChartSecurityTest {
    private static final String ISSUER =
            "tls.enabled=true tls.certManager.enabled=true tls.certManager.issuerRef.name=ca ";
    private static final String MONITORED = "auth.enabled=true metrics.serviceMonitor.enabled=true ";
    private static final String PLAINTEXT = "WEIRLOG_HTTP_METRICS_PLAINTEXT";

    private static Chart production(String values) {
        return Chart.renderFile(
                "values-production.yaml", (ISSUER + MONITORED + values).strip().split(" ", -1));
    }

    private static Chart render(String values) {
        var chart = Chart.render(values.strip().split(" ", -1));
        chart.documents().forEach(Manifests::check);
        return chart;
    }

    private static JsonObject brokers(Chart chart) {
        return chart.get("StatefulSet", "weirlog");
    }

    private static JsonObject endpoint(Chart chart) {
        return Documents.objects(chart.get("ServiceMonitor", "weirlog"), "spec.endpoints")
                .getFirst();
    }

    /// A variable that is taken from a secret has the secret's name as its value.
    private static Map<String, String> variables(JsonObject workload) {
        return Documents.objects(Chart.container(workload), "env").stream()
                .filter(one ->
                        one.has("value") || one.getAsJsonObject("valueFrom").has("secretKeyRef"))
                .collect(Collectors.toMap(
                        one -> Documents.string(one, "name"),
                        one -> Documents.string(one, one.has("value") ? "value" : "valueFrom.secretKeyRef.name")));
    }

    /// Returns the volume that contains the file which a variable names.
    private static JsonObject volumeOf(JsonObject workload, String variable) {
        var file = variables(workload).getOrDefault(variable, "");
        var mount = Documents.objects(Chart.container(workload), "volumeMounts").stream()
                .filter(one -> file.startsWith(Documents.string(one, "mountPath") + "/"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(variable + " names no mounted file: '" + file + "'"));
        return Documents.objects(Chart.pod(workload), "volumes").stream()
                .filter(one -> one.get("name").equals(mount.get("name")))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the scheme with which Prometheus reads a pod of `running`; empty if it leaves the pod out.
    private static Optional<String> scheme(Chart monitored, Chart running) {
        var annotation = Documents.at(brokers(running), "spec.template.metadata.annotations")
                .getAsJsonObject()
                .get("weirlog.io/metrics");
        var value = annotation == null ? "" : annotation.getAsString();
        var scheme = Documents.string(endpoint(monitored), "scheme");
        for (var rule : Documents.objects(endpoint(monitored), "relabelings")) {
            if (!rule.has("regex")) {
                continue;
            }
            assertEquals(
                    List.of("__meta_kubernetes_pod_annotation_weirlog_io_metrics"),
                    Documents.strings(rule, "sourceLabels"));
            boolean matches = value.matches(Documents.string(rule, "regex"));
            if (rule.has("action") && !matches) {
                return Optional.empty();
            }
            scheme = matches && rule.has("replacement") ? Documents.string(rule, "replacement") : scheme;
        }
        return Optional.of(scheme);
    }

    @Test
    void withoutValuesClientsLogInAndOnlyNodesReachThePortsForNodes() {
        var chart = Chart.render();
        assertTrue(chart.file("weirlog.yaml").contains("auth.mode: \"on\"\n"));
        assertEquals(
                "weirlog-admin",
                Documents.string(volumeOf(brokers(chart), "WEIRLOG_AUTH_ADMIN_TOKEN_FILE"), "secret.secretName"));
        assertEquals(List.of("7171", "http"), portsForEverybody(chart));

        var listeners = render("kafka.enabled=true config.kafka\\.listeners\\.a\\.port=9095"
                + " config.kafka\\.listeners\\.b\\.port=off");
        assertEquals(List.of("7171", "9092", "9095", "http"), portsForEverybody(listeners));
        assertEquals(List.of(), render("networkPolicy.enabled=false").all("NetworkPolicy"));
    }

    private static List<String> portsForEverybody(Chart chart) {
        return Documents.objects(chart.get("NetworkPolicy", "weirlog"), "spec.ingress").stream()
                .filter(rule -> !rule.has("from"))
                .flatMap(rule -> Documents.objects(rule, "ports").stream())
                .map(port -> Documents.string(port, "port"))
                .toList();
    }

    @Test
    void prometheusGetsATokenOfItsOwnInItsNamespace() {
        var chart = render(MONITORED + "metrics.serviceMonitor.namespace=monitoring rbac.create=false");
        assertEquals("weirlog-metrics", Documents.string(endpoint(chart), "authorization.credentials.name"));
        assertEquals(
                "weirlog-metrics",
                Documents.string(volumeOf(brokers(chart), "WEIRLOG_AUTH_METRICS_TOKEN_FILE"), "secret.secretName"));
        var copies = chart.documents().stream()
                .filter(one -> Documents.string(one, "metadata.name").equals("weirlog-metrics"))
                .collect(Collectors.toMap(
                        one -> Documents.string(one, "metadata.namespace"),
                        one -> Documents.string(one, "data.token")));
        assertEquals(2, copies.size());
        assertEquals(copies.get(Chart.NAMESPACE), copies.get("monitoring"));
        assertNotEquals(Documents.string(chart.get("Secret", "weirlog-admin"), "data.token"), copies.get("monitoring"));
    }

    @Test
    void prometheusValidatesTheCertificateAndFollowsEachPodThroughASwitch() {
        var secured = render(ISSUER + MONITORED + "tls.http=true");
        assertEquals("true", variables(brokers(secured)).get("WEIRLOG_HTTP_TLS"));
        assertEquals(variables(brokers(secured)), variables(brokers(production(""))));
        assertEquals(endpoint(secured), endpoint(production("")));
        assertFalse(variables(brokers(secured)).containsKey(PLAINTEXT));
        assertEquals("weirlog-tls", Documents.string(endpoint(secured), "tlsConfig.ca.secret.name"));
        assertTrue(Documents.strings(secured.get("Certificate", "weirlog"), "spec.dnsNames")
                .contains(Documents.string(endpoint(secured), "tlsConfig.serverName")));

        var plain = render(ISSUER + MONITORED);
        assertEquals(Optional.of("https"), scheme(secured, secured));
        assertEquals(Optional.of("http"), scheme(secured, plain));
        assertEquals(Optional.of("http"), scheme(plain, plain));
        assertEquals(Optional.empty(), scheme(plain, secured));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        tls.clientAuth=required                | metrics.serviceMonitor.clientCertificateSecret
        metrics.serviceMonitor.namespace=other | tls.authorities.configMap
        """)
    void aMonitorThatCannotUseHttpsReadsOnlyTheMetricsWithoutIt(String obstacle, String remedy) {
        var chart = production(obstacle);
        assertEquals("true", variables(brokers(chart)).get("WEIRLOG_HTTP_TLS"));
        assertEquals("true", variables(brokers(chart)).get(PLAINTEXT));
        assertEquals(Optional.of("http"), scheme(chart, chart));
        assertEquals("weirlog-metrics", Documents.string(endpoint(chart), "authorization.credentials.name"));
        var text = Chart.text((ISSUER + MONITORED + "tls.http=auto " + obstacle).split(" ", -1));
        assertTrue(Documents.match("WARNING: Prometheus (.*)", text).contains(remedy));
        assertThrows(IllegalStateException.class, () -> production(obstacle + " tls.http=true"));

        var mended = production(obstacle + " " + remedy + "=mine");
        assertFalse(variables(brokers(mended)).containsKey(PLAINTEXT));
        assertEquals(Optional.of("https"), scheme(mended, mended));
        assertEquals(Optional.of("http"), scheme(mended, chart));

        var plain = production(obstacle + " auth.enabled=false");
        assertFalse(variables(brokers(plain)).containsKey(PLAINTEXT));
        assertFalse(variables(brokers(plain)).containsKey("WEIRLOG_HTTP_TLS"));
        assertEquals(Optional.of("http"), scheme(plain, plain));
    }

    @Test
    void theMonitorKeepsHttpsBesideOtherScrapersWithoutIt() {
        var chart = production("metrics.plaintext=true");
        assertEquals("true", variables(brokers(chart)).get(PLAINTEXT));
        assertEquals(Optional.of("https"), scheme(chart, chart));
    }

    @Test
    void eachReleaseAcceptsOnlyItsOwnMark() {
        var chart = render(ISSUER + "clusterId=orders");
        assertEquals(
                List.of("urn:weirlog:node:orders"),
                Documents.strings(chart.get("Certificate", "weirlog"), "spec.uris"));
        assertTrue(chart.file("weirlog.yaml").contains("tls.node.identity: \"uri:urn:weirlog:node:orders\"\n"));

        var chosen = render(ISSUER + "clusterId=orders config.tls\\.node\\.identity=uri:urn:shop:*");
        assertEquals(
                List.of("urn:weirlog:node:orders", "urn:shop:orders"),
                Documents.strings(chosen.get("Certificate", "weirlog"), "spec.uris"));
        assertEquals(
                List.of("uri:urn:shop:*"),
                Documents.matches("^tls.node.identity: \"(.*)\"", chosen.file("weirlog.yaml")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        external.enabled=true                                                       | true
        service.type=NodePort                                                       | true
        kafka.enabled=true kafka.external.enabled=true kafka.external.type=NodePort | true
        external.enabled=true auth.enabled=true auth.mode=observe                   | true
        external.enabled=true external.loadBalancerSourceRanges[0]=0.0.0.0/0        | true
        external.enabled=true external.loadBalancerSourceRanges[0]=10.0.0.0/8       | false
        external.enabled=true auth.enabled=true                                     | false
        external.enabled=true external.allowAnyone=true                             | false
        external.enabled=false                                                      | false
        """)
    void anOpenOutsideAddressCausesAWarning(String values, boolean warns) {
        assertEquals(
                warns,
                Chart.text(("auth.enabled=false " + values).split(" ", -1)).contains("WARNING: anybody"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        auth.enabled=true service.type=LoadBalancer | default.user=inside               | service
        auth.enabled=true external.enabled=true     | default.user=inside               |
        auth.enabled=true external.enabled=true     | external.user=guest               | external, kafka.external
        auth.enabled=true external.allowAnyone=true | external.user=guest               |
        auth.enabled=true tls.clientAuth=required   | external.user=guest               |
        tls.clientAuth=required                     | external.tls.mode=off             | kafka.external
        tls.clientAuth=required                     | external.tls.client.auth=optional | kafka.external
        tls.clientAuth=none                         | external.tls.client.auth=required |
        external.enabled=true                       | external.mechanisms=SCRAM-SHA-512 | external
        """)
    void aListenerWithoutLoginsCausesTheWarning(String values, String listener, @Nullable String services) {
        var all =
                "auth.enabled=false kafka.enabled=true kafka.external.enabled=true kafka.external.type=NodePort tls.enabled=true"
                        + " tls.existingSecret=mine " + values + " config."
                        + ("kafka.listeners." + listener).replace(".", "\\.");
        assertEquals(
                services == null ? List.of() : List.of(services),
                Documents.matches("WARNING: anybody[^(]*\\(([^)]*)\\)", Chart.text(all.split(" ", -1))));
    }

    /// A variable would keep the token that the pod started with.
    @Test
    void commandsInPodsFollowAReplacedToken() {
        var values = "auth.enabled=true auth.existingSecret=mine";
        assertEquals(
                "mine", Documents.string(volumeOf(brokers(render(values)), "WEIRLOG_TOKEN_FILE"), "secret.secretName"));
        var own = values + " auth.existingMetricsSecret=scrape";
        assertFalse(variables(brokers(render(own))).containsKey("WEIRLOG_TOKEN"));
        assertEquals(render(own), render(own), "tools that only render the chart see no change");
    }

    @Test
    void allTrustASeparateBundleOfAuthorities() {
        var chart = render(
                ISSUER + MONITORED + "tls.http=true tls.authorities.configMap=roots tls.authorities.key=all.pem");
        for (var workload : List.of(brokers(chart), chart.get("Pod", "weirlog-test"))) {
            assertEquals("roots", Documents.string(volumeOf(workload, "WEIRLOG_TLS_CA"), "configMap.name"));
            assertTrue(variables(workload).getOrDefault("WEIRLOG_TLS_CA", "").endsWith("/all.pem"));
        }
        assertEquals("roots", Documents.string(endpoint(chart), "tlsConfig.ca.configMap.name"));
        assertEquals("all.pem", Documents.string(endpoint(chart), "tlsConfig.ca.configMap.key"));
    }

    /// With `allow`, other nodes may have no TLS yet.
    @Test
    void commandsUseTlsOnceAllNodesAcceptIt() {
        for (var mode : List.of("allow", "prefer")) {
            var chart = render(ISSUER + "tls.mode=" + mode);
            assertEquals(mode, variables(brokers(chart)).get("WEIRLOG_TLS_MODE"));
            assertFalse(chart.file("weirlog.yaml").contains("tls.mode"), "a pod of the step before may start with it");
            for (var workload : List.of(brokers(chart), chart.get("Pod", "weirlog-test"))) {
                assertEquals(mode.equals("prefer"), variables(workload).containsKey("WEIRLOG_TLS_CA"));
            }
        }
    }

    /// `helm upgrade --reuse-values` leaves out the values that the former chart did not have.
    @Test
    void theValuesOfTheFormerChartMeanTheDefaults() {
        var secrets = "auth.existingSecret=mine ";
        var former = render(ISSUER + MONITORED + secrets
                + "tls.mode=null tls.http=null tls.authorities=null"
                + " auth.existingMetricsSecret=null metrics.serviceMonitor.clientCertificateSecret=null");
        var today = render(ISSUER + MONITORED + secrets);
        for (var kind : List.of("StatefulSet", "Certificate", "ServiceMonitor", "ConfigMap")) {
            assertEquals(today.get(kind, "weirlog"), former.get(kind, "weirlog"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        tls.http=true tls.clientAuth=required                    | clientCertificateSecret
        tls.http=true metrics.serviceMonitor.namespace=other     | tls.authorities
        tls.http=true metrics.plaintext=true auth.enabled=false  | metrics.plaintext needs
        tls.authorities.secret=a tls.authorities.configMap=b     | not both
        config.tls\\.node\\.identity=cn:node                     | no common name
        auth.existingSecret=mine auth.existingMetricsSecret=mine | a token of its own
        """)
    void whatCannotWorkIsRefused(String values, String named) {
        var refused = assertThrows(IllegalStateException.class, () -> render(ISSUER + MONITORED + values));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }
}
