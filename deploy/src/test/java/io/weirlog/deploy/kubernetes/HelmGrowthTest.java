package io.weirlog.deploy.kubernetes;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Topics grow with the cluster, and a rollback must not undo that.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmGrowthTest extends OnKubernetes {

    @Test
    void aRollbackAcrossAGrowthIsRefused() throws Exception {
        release.install("--set replicas=1,controllers.replicas=1,drain.waitSeconds=5");
        var load = Load.start(release);
        release.upgrade("--set replicas=3,controllers.replicas=3");
        release.await("kubectl exec weirlog-0 -- weirlog topic describe load-grpc -o json"
                + " | grep -oE '\"in_sync_replicas\":\\[[0-9],[0-9],[0-9]]' | wc -l | grep -w 3");
        var remedy = "delete secret -l owner=helm,name=weirlog,status=pending-rollback";
        assertRefused("helm rollback weirlog", "REFUSED", "controller remove", remedy);
        release.sh("kubectl " + remedy);
        release.upgrade("");
        load.verify();
    }
}
