package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client or a mirror in another Kubernetes resolves the brokers' names to a release of its own, with the same
/// cluster id. A second namespace and a host alias stand for that Kubernetes.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmNamesakeTest extends OnKubernetes {
    private static final String CLIENT = """
        kubectl create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata: {name: client}
        spec:
          enableServiceLinks: false
          hostAliases:
            - ip: $(kubectl get pod weirlog-0 -o jsonpath='{.status.podIP}')
              hostnames: [weirlog-0.weirlog-nodes.$remote.svc.cluster.local]
          containers:
            - name: client
              image: $(kubectl get pod weirlog-0 -o jsonpath='{.spec.containers[0].image}')
              command: [sleep, "7200"]
        END
        kubectl wait --for=condition=Ready pod/client --timeout=5m
        """;

    private static final String CONSUME = "consume %s --max-records %d --timeout 5s 2>/dev/null";

    private Release remote;

    @BeforeAll
    void install() throws Exception {
        remote = new Release(kubernetes, release.chart);
        for (var one : List.of(remote, release)) {
            one.install("--set replicas=1,controllers.replicas=1,clusterId=default-weirlog,auth.enabled=false");
            one.weirlog("topic create orders -p 1");
        }
    }

    @AfterAll
    void deleteRemote() throws Exception {
        if (remote != null) {
            remote.delete();
        }
    }

    @Test
    void recordsReachTheClusterAtTheGivenAddress() throws Exception {
        release.sh("remote=" + remote.namespace + "; " + CLIENT);
        var produce = " | kubectl exec -i client -- weirlog produce orders -b weirlog." + remote.namespace + ":7171";
        release.sh("echo first" + produce);
        release.sh("echo second" + produce + " --bootstrap-only");
        release.sh("echo own | kubectl exec -i weirlog-0 -- weirlog produce orders");

        assertEquals("own", release.weirlog(CONSUME.formatted("orders", 1)));
        assertEquals("first\nsecond", remote.weirlog(CONSUME.formatted("orders", 2)));
    }

    /// It runs last, because the demotion closes the topics.
    @Test
    @Order(Integer.MAX_VALUE)
    void theMirrorCopiesATopicBeforeAndAfterARollout() throws Exception {
        var produce = " | kubectl exec -i weirlog-0 -- weirlog produce invoices";
        var rollout = "kubectl rollout status deployment/weirlog-mirror --timeout=10m";
        remote.weirlog("topic create invoices -p 1");
        remote.sh("echo first" + produce);
        // These clusters have no logins, so the secret only shows that the mirror's user can read it.
        release.sh("kubectl create secret generic mirror --from-literal=from-token=unused");
        release.upgrade("--set mirror.from=weirlog." + remote.namespace + ":7171,mirror.existingSecret=mirror"
                + " --set 'mirror.fromTls=false,mirror.fromToken=false,mirror.skipTopics[0]=orders'"
                + " --set mirror.resources.requests.cpu=50m,mirror.resources.requests.memory=256Mi"
                + " --set mirror.resources.limits.memory=768Mi");
        release.sh(rollout);
        assertEquals(
                "unused", release.sh("kubectl exec deployment/weirlog-mirror -- cat /etc/weirlog-auth/from-token"));

        release.weirlog("mirror demote --yes");
        release.await("kubectl exec weirlog-0 -- weirlog mirror status");
        assertEquals("first", release.weirlog(CONSUME.formatted("invoices", 1)));

        var former = release.sh("kubectl get pods -l app.kubernetes.io/name=weirlog-mirror -o name");
        release.sh("kubectl rollout restart deployment/weirlog-mirror; " + rollout);
        release.await("! kubectl get " + former);
        remote.sh("echo second" + produce);
        release.await("kubectl exec weirlog-0 -- weirlog " + CONSUME.formatted("invoices", 2) + " | grep -x second");
    }
}
