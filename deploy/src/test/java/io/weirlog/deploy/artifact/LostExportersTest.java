package io.weirlog.deploy.artifact;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.alert.Outage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An alert cannot fire once the exporter of its metrics is lost, so another alert must fire until it is back. The
/// exporters here have all metrics that the shipped alerts read.
@Tag("side-by-side")
@Needs(Tool.PROMETHEUS)
class LostExportersTest {
    private static final String STANDBY = "weirlog_cluster_standby";
    private static final String FENCED = "weirlog_cluster_brokers_fenced";
    private static final String REACHABLE = "weirlog_metadata_controller_reachable";
    private static final String NODES = "broker.*|controller.*";
    private static final List<String> EXPORTERS =
            List.of("broker-0", "broker-1", "controller-0", "controller-1", "controller-2", "canary", "mirror");
    private static final Set<String> METRICS = Expressions.ofAlerts().stream()
            .flatMap(expression -> Expressions.metrics(expression).stream())
            .filter(metric -> !Expressions.OF_PROMETHEUS.contains(metric))
            .collect(Collectors.toSet());

    /// All other metrics are 0 while nothing is wrong.
    private static final Map<String, Integer> OF_PRIMARY =
            Map.of(REACHABLE, 1, "weirlog_version", 1, "weirlog_mirror_connected", 1);

    private static final Map<String, Integer> OF_STANDBY =
            Map.of(STANDBY, 1, "weirlog_mirror_standby", 1, "weirlog_mirror_copying", 1);

    /// @param exporters a regular expression for those that are lost
    /// @param noticed the metrics that change on the others
    private record Loss(String exporters, boolean ofStandby, Map<String, Integer> noticed, Set<String> alerts) {}

    private static final List<Loss> LOSSES = List.of(
            new Loss("broker-1", false, Map.of(FENCED, 1), Set.of("WeirlogBrokersFenced")),
            new Loss("broker.*", false, Map.of(FENCED, 2), Set.of("WeirlogBrokersFenced")),
            new Loss("controller-2", false, Map.of("weirlog_metadata_voters_unwell", 1), Set.of("WeirlogVotersUnwell")),
            new Loss("controller.*", false, Map.of(REACHABLE, 0), Set.of("WeirlogNoActiveController")),
            new Loss(NODES, false, Map.of(), Set.of()),
            new Loss("canary", false, Map.of(), Set.of("WeirlogCanaryAbsent")),
            new Loss("mirror", false, Map.of(), Set.of("WeirlogMirrorDisconnected")),
            new Loss(
                    "mirror",
                    true,
                    Map.of("weirlog_cluster_recovery_point_age_seconds", 90),
                    Set.of("WeirlogMirrorDisconnected", "WeirlogMirrorBehind")));

    @TempDir
    private Path folder;

    @Test
    void theShippedAlertsFireWhileATargetIsDown() throws Exception {
        replay(Documents.text(Expressions.ALERTS), true);
    }

    /// Kubernetes removes the target with its pod.
    @Test
    void theChartsAlertsFireWhileAPodIsGone() throws Exception {
        var values = "clusterId=orders metrics.serviceMonitor.enabled=true metrics.prometheusRule.enabled=true"
                + " canary.enabled=true canary.existingSecret=a mirror.from=east:7171 mirror.existingSecret=b";
        var rules = Chart.render(values.split(" ", -1)).get("PrometheusRule", "weirlog");
        replay(rules.get("spec").toString(), false);
    }

    private void replay(String rules, boolean targetsStay) throws Exception {
        Outage.replay(
                folder,
                rules,
                ".*",
                LOSSES.stream().map(loss -> outage(loss, targetsStay)).toList());
    }

    private static Outage outage(Loss loss, boolean targetsStay) {
        var values = new HashMap<>(OF_PRIMARY);
        values.putAll(loss.ofStandby() ? OF_STANDBY : Map.of());
        var before = new TreeMap<String, String>();
        EXPORTERS.forEach(exporter -> before.putAll(scrape(exporter, values)));

        values.putAll(loss.noticed());
        var during = new TreeMap<String, String>();
        var alerts = new TreeSet<>(loss.alerts());
        for (var exporter : EXPORTERS) {
            if (!exporter.matches(loss.exporters())) {
                during.putAll(scrape(exporter, values));
            } else if (targetsStay) {
                during.put(series("up", exporter), "0");
                alerts.addAll(exporter.matches(NODES) ? Set.of("WeirlogNodeDown") : Set.of());
            } else if (loss.exporters().equals(NODES)) {
                alerts.add("WeirlogNodesAbsent");
            }
        }
        return new Outage(loss.toString(), before, during, alerts);
    }

    private static Map<String, String> scrape(String exporter, Map<String, Integer> values) {
        var samples = new HashMap<>(Map.of(series("up", exporter), "1"));
        for (var metric : METRICS) {
            if (exporter.matches(exportersOf(metric))) {
                var isActive = metric.endsWith("_active_controller") && exporter.equals("controller-0");
                samples.put(series(metric, exporter), String.valueOf(values.getOrDefault(metric, isActive ? 1 : 0)));
            }
        }
        return samples;
    }

    private static String exportersOf(String metric) {
        return switch (metric.split("_", -1)[1]) {
            case "canary" -> "canary";
            case "mirror" -> "mirror";
            case "metadata" -> metric.equals(REACHABLE) ? NODES : "controller.*";
            default -> NODES;
        };
    }

    private static String series(String metric, String exporter) {
        var job = exporter.matches(NODES) ? "weirlog" : exporter;
        return "%s{cluster='orders',job='%s',instance='%s'}".formatted(metric, job, exporter);
    }
}
