package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The repairs of `docs/guides/kubernetes.md` work with the commands on that page.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmRepairTest extends OnKubernetes {
    private Load load;

    @BeforeAll
    void install() throws Exception {
        release.install("--set drain.waitSeconds=5,drain.timeoutSeconds=5 " + Release.ARCHIVE);
        load = Load.start(release);
    }

    @Test
    @Order(1)
    void aHeldPodIsRepairedWhileTheOthersServe() throws Exception {
        var others =
                "kubectl get pods weirlog-0 weirlog-2 -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
        var before = release.sh(others);
        follow("Maintenance");
        assertWhole();
        assertEquals(before, release.sh(others));
    }

    @Test
    @Order(2)
    void oneVolumeOfThreeBringsTheClusterBack() throws Exception {
        load.pause();
        loseVolumes("{1,2}");
        follow("When most volumes are lost");
        load.resume();
        assertWhole();
    }

    @Test
    @Order(3)
    void theArchiveBringsTheClusterBack() throws Exception {
        load.pause();
        release.weirlog("archive flush");
        loseVolumes("{0,1,2}");
        follow("When all volumes are lost");
        // The load stays paused, because clients must restart after a restore.
        assertWhole();
        release.sh("helm test weirlog");
    }

    private void loseVolumes(String numbers) throws InterruptedException {
        release.sh("kubectl delete pvc --wait=false data-weirlog-" + numbers);
        release.sh("kubectl delete pod --grace-period=1 weirlog-" + numbers);
    }

    private void follow(String heading) throws Exception {
        var page = Files.readString(Repository.ROOT.resolve("docs/guides/kubernetes.md"));
        var blocks = Arrays.stream(page.split("\n## ", -1))
                .filter(section -> section.startsWith(heading + "\n"))
                .flatMap(section ->
                        Pattern.compile("```sh\n([^`]*)```").matcher(section).results())
                .toList();
        assertFalse(blocks.isEmpty(), heading);
        for (var block : blocks) {
            System.out.println(release.sh(
                    block.group(1).replace(Release.CHART, release.chart).replace("NAMESPACE", release.namespace)));
        }
    }

    private void assertWhole() throws InterruptedException {
        release.awaitReady();
        release.await("kubectl exec weirlog-0 -- weirlog controller list -o json"
                + " | grep -oE '\"(active|voter)\"' | wc -l | grep -w 3");
        release.await("kubectl exec weirlog-0 -- weirlog cluster health");
        load.verify();
    }
}
