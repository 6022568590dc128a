package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The everyday life of the default chart. The gate runs this class whenever the chart or the image has changed.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmUpgradeTest extends OnKubernetes {
    @BeforeAll
    void install() throws Exception {
        release.install("");
    }

    @Test
    void withoutValuesAClientNeedsALogin() throws Exception {
        release.weirlog("topic create private -p 1");
        for (var command : List.of("consume private --timeout 1s", "topic delete private --yes")) {
            var anonymous = "kubectl exec weirlog-0 -- sh -c 'unset WEIRLOG_TOKEN_FILE; weirlog " + command + "'";
            assertContains(release.refused(anonymous), "needs a login");
        }
        assertContains(release.weirlog("topic list"), "private");
        release.sh("kubectl get networkpolicy weirlog");
    }

    @Test
    void withoutValuesARecordHasTwoCopiesAndATrash() throws Exception {
        release.weirlog("topic create plain -p 1");
        release.sh("echo kept | kubectl exec -i weirlog-0 -- weirlog produce plain");
        var topic = release.weirlog("topic describe plain");
        assertTrue(topic.matches("(?s).* \\d,\\d,\\d .*\nmin\\.insync\\.replicas +2 .*"), topic);
        release.weirlog("topic delete plain --yes");
        release.await("kubectl exec weirlog-0 -- weirlog trash list | grep plain");
    }

    @Test
    void withoutValuesAQueueKeepsItsJobsAndLetters() throws Exception {
        release.weirlog("queue create mail --backoff 1s");
        assertContains(release.weirlog("queue describe mail -o json"), "\"hold\":true", "\"max_attempts\":300,");
        release.weirlog("queue put mail welcome");
        release.weirlog("queue work mail --max-jobs 1 -- sh -c 'exit 65'");
        for (var topic : List.of("mail", "mail.dead")) {
            assertContains(
                    release.weirlog("consume " + topic + " --group audit --max-records 1 --timeout 1m"), "welcome");
        }
    }

    @Test
    void anUpgradeAndItsRollbackFailNoWrite() throws Exception {
        var load = Load.start(release);

        release.upgrade("--set-string 'config.topic\\.defaults\\.retention\\.ms=123456789'");
        assertContains(configuration(), "123456789");
        load.awaitMore();

        release.apply("helm rollback weirlog");
        assertFalse(configuration().contains("123456789"));
        load.verify();
        release.sh("helm test weirlog");
    }

    private String configuration() throws InterruptedException {
        return release.sh("kubectl exec weirlog-0 -- cat /etc/weirlog/weirlog.yaml");
    }
}
