package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.alert.Outage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A release with every kind of pod, in a namespace whose quota refuses pods without limits. Its mirror copies the
/// release `east`.
@Tag("long")
@Needs({Tool.KUBERNETES, Tool.PROMETHEUS})
class HelmQuotaTest extends OnKubernetes {
    private static final String SMALLEST =
            "--set replicas=1,controllers.replicas=1,auth.enabled=false,resources.limits.cpu=1500m";
    private static final String OWN = "-l app.kubernetes.io/instance=weirlog";
    private static final String WATCHED = "Weirlog(CanaryAbsent|Mirror.*|NoActiveController|NodesAbsent)";
    private static final Pattern SAMPLE = Pattern.compile("(weirlog_\\w+)(?:\\{(.*?),?})? (\\S+)");

    @BeforeAll
    void install() throws Exception {
        release.sh("kubectl create quota limits"
                + " --hard=limits.cpu=32,limits.memory=64Gi,requests.cpu=32,requests.memory=64Gi");
        // Kubernetes refuses all pods until it has counted the quota's use.
        release.await("kubectl get quota limits -o jsonpath='{.status.used}' | grep limits.cpu");
        release.sh("helm install east '" + release.chart + "' " + Release.SMALL + " " + SMALLEST);
        release.install(SMALLEST + " --set controllers.separate=true,podLabels.team=shop,canary.enabled=true"
                + " --set mirror.from=east-weirlog:7171,mirror.fromTls=false,mirror.fromToken=false");
        release.sh("kubectl wait deployments --all --for=condition=Available --timeout=600s");
    }

    @Test
    @Order(1)
    void everyPodIsAdmittedWithLimitsAndLabels() throws Exception {
        release.await("kubectl get serviceaccount default");
        assertContains(release.refused("kubectl run bare --image=none --dry-run=server"), "must specify", "limits.cpu");
        release.await("kubectl exec weirlog-0 -- weirlog cluster health");
        // The upgrade runs the job of the check.
        release.upgrade("--set tests.records=10");
        release.sh("helm test weirlog");

        var pods = release.sh("kubectl get pods " + OWN + " --no-headers -o custom-columns='"
                + ":.metadata.labels.app\\.kubernetes\\.io/name,:.metadata.labels.team,"
                + ":.spec.containers[*].resources.limits.cpu,:.spec.containers[*].resources.limits.memory'");
        assertEquals(
                Set.of(
                        "weirlog shop 1500m 2Gi",
                        "weirlog shop 1500m 512Mi",
                        "weirlog-canary shop 1500m 512Mi",
                        "weirlog-mirror shop 1500m 768Mi",
                        "weirlog-test shop 1500m 768Mi"),
                pods.lines().map(line -> line.strip().replaceAll(" +", " ")).collect(Collectors.toSet()));
    }

    /// The node has no Prometheus operator, so the test scrapes the pods, and `promtool` runs the release's rules.
    @Test
    @Order(2)
    void alertsFireWhilePodsAreGone(@TempDir Path folder) throws Exception {
        var rules = release.sh("set -o pipefail; helm get values weirlog -o yaml 2>/dev/null"
                + " | helm template weirlog '" + release.chart + "' -f - -s templates/monitoring.yaml --set"
                + " clusterId=west,metrics.serviceMonitor.enabled=true,metrics.prometheusRule.enabled=true 2>/dev/null"
                + " | sed -n '/^  groups:/,/^---/{/^---/!p}'");
        becomeStandby();
        var healthy = scrape(rules);
        var outages = new ArrayList<Outage>();

        remove("deployment/weirlog-canary", "app.kubernetes.io/name=weirlog-canary");
        remove("deployment/weirlog-mirror", "app.kubernetes.io/name=weirlog-mirror");
        awaitSample("weirlog-0:7180", "weirlog_cluster_recovery_point_age_seconds.* [7-9][0-9][.]");
        var alerts = Set.of("WeirlogCanaryAbsent", "WeirlogMirrorDisconnected", "WeirlogMirrorBehind");
        outages.add(new Outage("no canary and no mirror", healthy, scrape(rules), alerts));

        remove("statefulset/weirlog-controller", "app.kubernetes.io/component=controller");
        awaitSample("weirlog-0:7180", "weirlog_metadata_controller_reachable.* 0");
        alerts = Set.of(
                "WeirlogCanaryAbsent", "WeirlogMirrorDisconnected", "WeirlogMirrorBehind", "WeirlogNoActiveController");
        outages.add(new Outage("only the broker", healthy, scrape(rules), alerts));

        remove("statefulset/weirlog", "app.kubernetes.io/component=broker");
        alerts = Set.of("WeirlogCanaryAbsent", "WeirlogMirrorDisconnected", "WeirlogNodesAbsent");
        outages.add(new Outage("no pod", healthy, scrape(rules), alerts));

        Outage.replay(folder, rules, WATCHED, outages);
    }

    private void becomeStandby() throws InterruptedException {
        release.sh("kubectl exec east-weirlog-0 -- weirlog topic create orders -p 1");
        release.weirlog("mirror demote --yes");
        var mirror = pods("app.kubernetes.io/name=weirlog-mirror").getFirst() + ":7169";
        awaitSample(mirror, "weirlog_mirror_topics.*following.* 1");
        // The age is +Inf until the first checkpoint.
        awaitSample(mirror, "weirlog_mirror_recovery_point_age_seconds [12]?[0-9][.]");
        var canary = pods("app.kubernetes.io/name=weirlog-canary").getFirst() + ":7170";
        awaitSample(canary, "weirlog_canary_brokers_unchecked");
    }

    /// Removes the pods at once, and for good.
    private void remove(String workload, String label) throws InterruptedException {
        release.sh("kubectl scale " + workload + " --replicas=0");
        release.await("kubectl delete pods " + OWN + "," + label + " --grace-period=1 --wait=false"
                + " && test -z \"$(kubectl get pods " + OWN + "," + label + " -o name)\"");
    }

    private List<String> pods(String label) throws InterruptedException {
        var names = release.sh("kubectl get pods " + OWN + "," + label + " -o name");
        return names.lines()
                .filter(line -> line.startsWith("pod/"))
                .map(line -> line.substring("pod/".length()))
                .toList();
    }

    private static String metricsOf(String target) {
        return "kubectl get --raw /api/v1/namespaces/$HELM_NAMESPACE/pods/" + target + "/proxy/metrics";
    }

    private void awaitSample(String target, String regex) throws InterruptedException {
        release.await(metricsOf(target) + " | grep -E '^" + regex + "'");
    }

    /// Returns the series that the rules read, with the labels that the chart's ServiceMonitors add.
    private Map<String, String> scrape(String rules) throws InterruptedException {
        var series = new TreeMap<String, String>();
        for (var job : Map.of("weirlog", 7180, "canary", 7170, "mirror", 7169).entrySet()) {
            var name = job.getKey().equals("weirlog") ? "weirlog" : "weirlog-" + job.getKey();
            for (var pod : pods("app.kubernetes.io/name=" + name)) {
                var target = "cluster=\"west\",job=\"%s\",instance=\"%s\"".formatted(job.getKey(), pod);
                series.put("up{" + target + "}", "1");
                release.sh(metricsOf(pod + ":" + job.getValue()))
                        .lines()
                        .map(SAMPLE::matcher)
                        .filter(sample -> sample.matches() && rules.contains(sample.group(1) + "{"))
                        .forEach(sample -> series.put(
                                sample.group(1) + "{" + target + (sample.group(2) == null ? "" : "," + sample.group(2))
                                        + "}",
                                sample.group(3)));
            }
        }
        return series;
    }
}
