package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each everyday mistake is refused before a pod stops, or leaves the cluster serving.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmMistakesTest extends OnKubernetes {
    private Load load;

    @BeforeAll
    void install() throws Exception {
        release.install("");
        load = Load.start(release);
    }

    @AfterEach
    void noWriteHasFailedOrIsLost() throws Exception {
        load.verify();
    }

    @Test
    void aMistypedKeyIsRefused() throws Exception {
        assertRefused(mistypedUpgrade(), "REFUSED", "retention.msec");
    }

    @Test
    void aMissingImageIsRefused() throws Exception {
        assertRefused(
                release.upgradeCommand("--set image.tag=missing,image.pullPolicy=Never --timeout 20s"), "pre-upgrade");
    }

    @Test
    void tooFewBrokersAreRefused() throws Exception {
        assertRefused(release.upgradeCommand("--set replicas=2,controllers.replicas=1"), "REFUSED", "broker 2");
    }

    @Test
    void tooFewVotersAreRefused() throws Exception {
        assertRefused(release.upgradeCommand("--set controllers.replicas=1"), "REFUSED", "controller remove");
    }

    @Test
    void afterAForcedMistakeAnotherPodRestartsWithItsOwnFiles() throws Exception {
        var good = release.revision();
        release.sh(mistypedUpgrade() + " --no-hooks");
        release.await("kubectl logs weirlog-2 | grep retention.msec");
        // A change of the pod makes the kubelet renew its mounted files at once.
        release.sh("kubectl annotate pod weirlog-1 renew=now; kubectl exec weirlog-1 -- sh -c 'kill 1'");
        release.await("kubectl get pod weirlog-1 | grep -E 'Running +[1-9]|Error|CrashLoop'");
        assertFalse(release.sh("kubectl exec weirlog-1 -- cat /etc/weirlog/weirlog.yaml")
                .contains("msec"));
        load.awaitMore();
        release.sh("kubectl wait --for=condition=Ready pod/weirlog-1 --timeout=5m");
        release.apply("helm rollback weirlog " + good);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void whileAPodIsDownUpgradesAreRefusedAndTopicsGetAllReplicas() throws Exception {
        var weirlog = "kubectl exec weirlog-1 -- weirlog ";
        release.sh("kubectl delete pvc data-weirlog-0 --wait=false; kubectl delete pod weirlog-0");
        release.await("kubectl logs weirlog-0 | grep 'controller remove'");

        release.sh(weirlog + "topic create meanwhile -p 1");
        var topic = release.sh(weirlog + "topic describe meanwhile -o json");
        assertAll(
                () -> assertTrue(topic.matches("(?s).*\"replicas\":\\[\\d,\\d,\\d].*"), topic),
                () -> assertRefused(
                        release.upgradeCommand("--set podAnnotations.any=change"), "REFUSED", "node 0 is down"));
        load.awaitMore();

        release.sh(weirlog + "controller remove 0");
        release.awaitReady();
        release.await(weirlog + "cluster health");
    }

    private String mistypedUpgrade() {
        return release.upgradeCommand("--set-string 'config.topic\\.defaults\\.retention\\.msec=1000'");
    }
}
