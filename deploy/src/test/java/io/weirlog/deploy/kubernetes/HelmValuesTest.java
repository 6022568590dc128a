package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Single values do what they promise. Two brokers are enough to show that.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmValuesTest extends OnKubernetes {
    private Load load;

    @BeforeAll
    void install() throws Exception {
        release.install("--set replicas=2,controllers.replicas=1,persistence.volumes=2,persistence.size=1Gi"
                + " --set 'drain.waitSeconds=5,tolerations[0].key=weirlog-test,tolerations[0].operator=Exists'"
                + " --set 'javaOpts=-XX:+UseG1GC -Xms256m -XX:TieredStopAtLevel=1'");
        load = Load.start(release);
    }

    @AfterEach
    void noWriteHasFailedOrIsLost() throws Exception {
        load.verify();
    }

    @Test
    void optionsOfTheJvmReachTheNodeAndSpareCommands() throws Exception {
        assertContains(release.sh("kubectl exec weirlog-0 -- cat /proc/1/cmdline"), "-XX:+UseG1GC", "-Xms256m");
        assertContains(release.weirlog("topic list"), "load-grpc");
    }

    @Test
    void aDrainThatGivesUpSaysSoInTheLog() throws Exception {
        // After a restart of the only controller, broker 1 is fenced until DNS has the new address. It would get no
        // replica then, and its stop would be safe.
        var weirlog = "kubectl exec weirlog-1 -- weirlog ";
        release.await(weirlog + "cluster health");
        release.sh(weirlog + "topic create single -p 2 -r 1");
        assertContains(release.sh(weirlog + "broker describe 1 -o json"), "\"can_stop\":false");
        try (var log = release.start("kubectl logs weirlog-1 --follow --tail=1")) {
            log.line(_ -> true);
            release.sh("kubectl delete pod weirlog-1");
            log.line(line -> line.contains("drain:"));
        }
        release.awaitReady();
        release.weirlog("topic delete single --yes");
    }

    @Test
    void aDumpDoesNotEvictTheBroker() throws Exception {
        var pods = release.pods();
        release.sh("kubectl exec weirlog-1 -- sh -c 'printf %70000000s dump >/tmp/dump'");
        release.await("kubectl get --raw /api/v1/nodes/$(kubectl get pod weirlog-1 -o jsonpath='{.spec.nodeName}')"
                + "/proxy/stats/summary | grep -E '\"usedBytes\": *70[0-9]{6},'");
        // The kubelet has measured the volume, and compares it with the limit every ten seconds.
        release.refused("kubectl wait --for=condition=Ready=false pod/weirlog-1 --timeout=20s");
        assertEquals("", release.sh("kubectl get events --field-selector reason=Evicted -o name"));
        assertEquals(pods, release.pods());
    }

    @Test
    void hooksRunOnTaintedMachines() throws Exception {
        assumeTrue(kubernetes.isDisposable(), "it would taint the machines of a cluster that is not its own");
        // Helm's test demands a healthy cluster. Broker 1 is no controller, so after a restart by another test it
        // serves before DNS has its new address. It is then demoted, which outlasts the old address by half a minute.
        release.await("kubectl exec weirlog-0 -- weirlog cluster health");
        release.sh("""
            kubectl taint nodes --all weirlog-test=only:NoSchedule
            trap 'kubectl taint nodes --all weirlog-test-' EXIT
            %s
            helm test weirlog
            """.formatted(release.upgradeCommand("--set tests.records=10")));
    }

    @Test
    void anOpenDoorToTheOutsideIsWarnedOf() throws Exception {
        // The dry run opens nothing, even in a cluster that has load balancers.
        var output =
                release.sh(release.upgradeCommand("--set external.enabled=true,auth.enabled=false --dry-run=server"));
        assertContains(output.substring(output.lastIndexOf("NOTES:")), "WARNING", "external.allowAnyone");
    }

    /// Argo CD compares this list as a whole.
    @Test
    void claimTemplatesAreStoredAsTheyAreRendered() throws Exception {
        var fields = " -o jsonpath='{.spec.volumeClaimTemplates[*].apiVersion}{.spec.volumeClaimTemplates[*].kind}'";
        assertEquals(
                release.sh("kubectl get statefulset weirlog" + fields),
                release.sh("helm get manifest weirlog | kubectl create --dry-run=client -f -" + fields));
    }

    @Test
    void theLogLevelOfAClassCanBeSet() throws Exception {
        release.upgrade("--set 'config.logging\\.level\\.io\\.weirlog\\.server\\.node\\.Node=debug'");
        assertContains(release.sh("kubectl exec weirlog-0 -- cat /etc/weirlog/weirlog.yaml"), "node.Node");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theGuardsHoldWhileVolumesGrow() throws Exception {
        var small = release.revision();
        var larger = "--set persistence.size=2Gi";
        release.sh("kubectl delete statefulset weirlog --cascade=orphan");
        assertRefused(release.upgradeCommand(larger + ",replicas=1"), "REFUSED", "broker 1");
        assertRefused(release.upgradeCommand(larger + ",persistence.volumes=1"), "data-1-weirlog-0");
        release.upgrade(larger);
        assertRefused("helm rollback weirlog " + small, "REFUSED");
    }
}
