package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.artifact.BuiltImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One `helm install --wait` gives a secured cluster with its topics, users and running programs.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmDeclareTest extends OnKubernetes {
    private static final String WAIT = " --wait --timeout 12m";

    /// The pod `shop` becomes ready only once its token works. It then writes numbers until it is told to stop.
    private static final String VALUES = """
        canary: {enabled: true, extraArgs: [--interval=1s]}
        mirror: {sharedSecret: pair}
        apply: {checkSchedule: "@yearly"}
        declare:
          topics:
            orders: {partitions: 3, replication-factor: 3, config: {retention.ms: 2592000000}}
          users:
            shop: {write: [orders], token-secrets: [shop]}
            k8s:system:serviceaccount:NAMESPACE:default: {read: [orders]}
        extraDeploy:
          - apiVersion: v1
            kind: Pod
            metadata: {name: shop}
            spec:
              restartPolicy: Never
              enableServiceLinks: false
              containers:
                - name: shop
                  image: %s
                  command:
                    - sh
                    - -c
                    - |
                      until weirlog topic describe orders; do sleep 10; done
                      : >/tmp/ready
                      n=0
                      until [ -e /tmp/stop ]; do n=$((n + 1)); echo $n:$n; echo $n >/tmp/count; sleep 0.3; done |
                        weirlog produce orders --key-separator :
                      echo $? >/tmp/result
                      exec sleep 7200
                  env:
                    - {name: WEIRLOG_BOOTSTRAP_SERVER, value: "weirlog:7171"}
                    - {name: WEIRLOG_TLS_CA, value: /login/ca.crt}
                    - {name: WEIRLOG_TOKEN_FILE, value: /login/token}
                  readinessProbe: {exec: {command: [cat, /tmp/ready]}, periodSeconds: 3, timeoutSeconds: 30}
                  volumeMounts: [{name: login, mountPath: /login}]
              volumes:
                - name: login
                  projected:
                    sources:
                      - secret: {name: shop}
                      - secret: {name: weirlog-tls, items: [{key: ca.crt, path: ca.crt}]}
                      - serviceAccountToken: {audience: weirlog, path: account}
        """.formatted(BuiltImage.NAME);

    private final String firstToken = UUID.randomUUID().toString();
    private String upgrade = "";

    @BeforeAll
    void install(@TempDir Path folder) throws Exception {
        var tls = release.withTls(folder);
        release.sh("kubectl create secret generic shop --from-literal=token=" + firstToken);
        release.sh("kubectl create secret generic pair --from-literal=token=" + UUID.randomUUID() + " --from-file='"
                + folder.resolve("tls/ca.crt") + "'");
        var issuer = release.sh(
                "kubectl get --raw /.well-known/openid-configuration | sed 's/.*\"issuer\":\"\\([^\"]*\\).*/\\1/'");
        var values = Files.writeString(folder.resolve("values.yaml"), VALUES.replace("NAMESPACE", release.namespace));
        var options = tls + " --set auth.serviceAccountIssuer=" + issuer + " -f '" + values + "'" + WAIT;
        release.install(options);
        upgrade = "helm upgrade weirlog '" + release.chart + "' " + Release.SMALL + " " + options;
    }

    @Test
    @Order(1)
    void theValuesAloneRunTheCluster() throws Exception {
        release.await(metricsOf("weirlog-canary", 7170) + " | grep -E 'canary_records_total.*read.* [1-9]'");

        // The first upgrade changes a topic, and adds the next token.
        var next = UUID.randomUUID().toString();
        storeToken("next", next);
        release.sh(upgrade + " --set declare.topics.orders.partitions=4"
                + " --set 'declare.users.shop.token-secrets={shop,shop/next}'");
        assertRefused(upgrade, "topics.orders.partitions", "REFUSED");

        storeToken("token", next);
        release.sh("kubectl annotate pod shop renew=now");
        release.await("kubectl exec shop -- cat /login/token | grep -F " + next);
        release.sh(upgrade + " --set declare.topics.orders.partitions=4");
        assertContains(
                release.refused("kubectl exec shop -- weirlog topic describe orders --token " + firstToken), "token");
        assertNoWriteHasFailed();

        assertEquals("0", checkForDrift("unchanged"));
        release.weirlog("acl add shop --read orders");
        assertEquals("1", checkForDrift("changed"));
        assertContains(release.sh("kubectl logs job/changed"), "user shop", "shop may read topic orders");
    }

    @Test
    @Order(2)
    void aStandbyGetsItsMirrorsLoginsFromOneSharedSecret() throws Exception {
        release.sh("helm install west '" + release.chart + "' " + Release.SMALL + WAIT
                + " --set replicas=1,controllers.replicas=1,mirror.from=weirlog:7171,mirror.sharedSecret=pair"
                + " --set apply.standby=true,declare.topics.orders.partitions=9");
        var west = "kubectl exec west-weirlog-0 -- weirlog ";
        release.sh(west + "mirror demote --yes");
        release.await(metricsOf("west-weirlog-mirror", 7169)
                + " | grep -E '^weirlog_mirror_recovery_point_age_seconds [0-9]'");
        release.await(west + "mirror status");
        assertContains(release.sh(west + "mirror status"), "orders", "following");
    }

    private static String metricsOf(String service, int port) {
        return "kubectl get --raw /api/v1/namespaces/$HELM_NAMESPACE/services/" + service + ":" + port
                + "/proxy/metrics";
    }

    private void storeToken(String key, String token) throws InterruptedException {
        release.sh("kubectl patch secret shop -p '{\"stringData\": {\"%s\": \"%s\"}}'".formatted(key, token));
    }

    /// The reader logs in with the pod's service account.
    private void assertNoWriteHasFailed() throws InterruptedException {
        release.sh("kubectl exec shop -- sh -c ': >/tmp/stop'");
        release.await("kubectl exec shop -- cat /tmp/result");
        assertEquals("0", release.sh("kubectl exec shop -- cat /tmp/result"));
        int count = Integer.parseInt(release.sh("kubectl exec shop -- cat /tmp/count"));
        var read = release.sh("kubectl exec shop -- weirlog consume orders --token-file /login/account --from earliest"
                + " --timeout 60s --max-records " + count + " 2>/dev/null | sort -n");
        assertEquals(
                IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList(),
                read.lines().toList());
        System.out.println(count + " records were written and read back");
    }

    /// Returns the exit code of a job from the chart's CronJob.
    private String checkForDrift(String job) throws InterruptedException {
        release.sh("kubectl create job " + job + " --from=cronjob/weirlog-drift");
        var exitCode = "kubectl get pods -l job-name=" + job
                + " -o jsonpath='{.items[*].status.containerStatuses[0].state.terminated.exitCode}'";
        release.await(exitCode + " | grep .");
        return release.sh(exitCode);
    }
}
