package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client in another Kubernetes resolves the brokers' names to a release of its own, with the same cluster id.
/// A second namespace and a host alias stand for that Kubernetes.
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

    @Test
    void recordsReachTheClusterAtTheGivenAddress() throws Exception {
        var local = new Release(kubernetes, release.chart);
        try {
            for (var one : new Release[] {release, local}) {
                one.install("--set replicas=1,controllers.replicas=1,clusterId=default-weirlog");
                one.weirlog("topic create orders -p 1");
            }
            local.sh("remote=" + release.namespace + "; " + CLIENT);
            var produce =
                    " | kubectl exec -i client -- weirlog produce orders -b weirlog." + release.namespace + ":7171";
            local.sh("echo first" + produce);
            local.sh("echo second" + produce + " --bootstrap-only");
            local.sh("echo own | kubectl exec -i weirlog-0 -- weirlog produce orders");

            var consume = "consume orders --from earliest --print value 2>/dev/null --max-records ";
            assertEquals("own", local.weirlog(consume + 1));
            assertEquals("first\nsecond", release.weirlog(consume + 2));
        } finally {
            local.delete();
        }
    }
}
