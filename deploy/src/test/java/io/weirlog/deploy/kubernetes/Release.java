package io.weirlog.deploy.kubernetes;

import static io.weirlog.deploy.kubernetes.Kubernetes.COMMAND_SECONDS;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.UUID;

/// The Helm release `weirlog` in a namespace of its own, driven by the shell commands that a user would type.
final class Release {
    static final String CHART = "deploy/helm/weirlog";
    static final String NODES = "-l 'app.kubernetes.io/component in (broker,controller)'";

    /// The brokers share one volume as their archive, so they must run on one machine. This option must be the last.
    static final String ARCHIVE = """
        -f - <<END
        archive: {url: /archive}
        extraVolumes: [{name: archive, persistentVolumeClaim: {claimName: archive}}]
        extraVolumeMounts: [{name: archive, mountPath: /archive}]
        extraDeploy:
          - apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: archive}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        END
        """;

    /// With these values all pods fit on one small and busy machine. The memory limits stay the chart's own.
    static final String SMALL = "--set kafka.enabled=true,antiAffinity=soft"
            + " --set resources.requests.cpu=50m,resources.requests.memory=256Mi,controllers.resources.requests.cpu=50m"
            + " --set javaOpts=-XX:TieredStopAtLevel=1"
            + " --set 'config.controller\\.election\\.timeout\\.ms=2000,config.broker\\.session\\.timeout\\.ms=9000'";

    private static final int AWAIT_SECONDS = 800;

    final String namespace = "weirlog-test-" + UUID.randomUUID().toString().substring(0, 8);
    final String chart;
    private final Kubernetes kubernetes;

    Release(Kubernetes kubernetes, String chart) throws InterruptedException {
        this.kubernetes = kubernetes;
        this.chart = chart;
        sh("kubectl create namespace " + namespace);
    }

    Run start(String script) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).withNano(0) + " $ " + script.strip());
        return kubernetes.start("export HELM_NAMESPACE=" + namespace
                + "; kubectl() { command kubectl --namespace=$HELM_NAMESPACE \"$@\"; }\n" + script);
    }

    /// Runs commands that must succeed, and returns their output.
    String sh(String script) throws InterruptedException {
        try (var run = start(script).input("")) {
            return String.join("\n", run.success(COMMAND_SECONDS));
        }
    }

    /// Runs commands that must fail, and returns their output.
    String refused(String script) throws InterruptedException {
        try (var run = start(script).input("")) {
            assertNotEquals(0, run.exitCode(COMMAND_SECONDS), () -> script + " was accepted:\n" + run.output());
            System.out.println(run.output());
            return run.output();
        }
    }

    /// Repeats a command until it succeeds.
    void await(String condition) throws InterruptedException {
        sh("until said=$({ %s; } 2>&1); do [ $SECONDS -lt %d ] || { echo \"$said\"; exit 1; }; sleep 2; done"
                .formatted(condition, AWAIT_SECONDS));
    }

    /// Runs a `weirlog` command in the first pod.
    String weirlog(String arguments) throws InterruptedException {
        return sh("kubectl exec weirlog-0 -c weirlog -- weirlog " + arguments);
    }

    /// Returns Helm's notes once all pods are ready.
    String install(String options) throws InterruptedException {
        return install(chart, options);
    }

    String install(String from, String options) throws InterruptedException {
        return apply("helm install weirlog '" + from + "' " + SMALL + " " + options);
    }

    String upgrade(String options) throws InterruptedException {
        return apply(upgradeCommand(options));
    }

    String upgradeCommand(String options) {
        return "helm upgrade weirlog '" + chart + "' --reuse-values " + options;
    }

    /// Runs a command of Helm, and returns its output once the change has reached all pods.
    String apply(String command) throws InterruptedException {
        var output = sh(command);
        awaitReady();
        return output;
    }

    /// Waits until each StatefulSet has exactly its pods, all of them ready and of its newest revision.
    void awaitReady() throws InterruptedException {
        await("kubectl get statefulsets --no-headers -o custom-columns=:.metadata.generation,"
                + ":.status.observedGeneration,:.spec.replicas,:.status.replicas,:.status.readyReplicas,"
                + ":.status.updatedReplicas | awk '$1 != $2 || $3 != $4 || $3 != $5 || $3 != $6 { print; late = 1 }"
                + " END { exit late || !NR }'");
    }

    /// The number of the revision that is deployed.
    String revision() throws InterruptedException {
        return sh(
                "kubectl get secrets -l owner=helm,status=deployed -o jsonpath='{.items[0].metadata.labels.version}'");
    }

    /// A text that changes when a node's pod is replaced or told to stop.
    String pods() throws InterruptedException {
        return sh("kubectl get pods " + NODES
                + " --no-headers -o custom-columns=:.metadata.name,:.metadata.uid,:.metadata.deletionTimestamp");
    }

    /// Creates the nodes' certificate as the manual does, and returns the options that use it.
    String withTls(Path folder) throws InterruptedException {
        var tls = folder.resolve("tls");
        var names =
                "weirlog,weirlog.%1$s.svc.cluster.local,*.weirlog-nodes.%1$s.svc.cluster.local".formatted(namespace);
        Command.run("tls", "init", tls.toString(), "--node", names).success();
        sh("cd '" + tls + "'; kubectl create secret generic weirlog-tls"
                + " --from-file=tls.crt=weirlog.crt --from-file=tls.key=weirlog.key --from-file=ca.crt");
        return "--set tls.enabled=true,tls.existingSecret=weirlog-tls";
    }

    /// The super user's token.
    String token() throws InterruptedException {
        return sh("kubectl get secret weirlog-admin -o go-template='{{.data.token | base64decode}}'");
    }

    /// Returns once the three pods have the token. A change of a pod makes the kubelet renew its files at once.
    void replaceToken(String token) throws InterruptedException {
        sh("kubectl patch secret weirlog-admin -p '{\"stringData\": {\"token\": \"" + token + "\"}}'");
        sh("kubectl annotate pods " + NODES + " --overwrite renew=" + UUID.randomUUID());
        for (var pod = 0; pod < 3; pod++) {
            await("kubectl exec weirlog-" + pod + " -- cat /etc/weirlog-auth/token | grep -F " + token);
        }
    }

    /// Removes the revisions that contain a replaced token, as the manual does.
    void clearHistory() throws InterruptedException {
        sh(upgradeCommand("--history-max 1\n").repeat(2));
    }

    String describe() throws InterruptedException {
        return sh("""
            set +e
            for pod in $(kubectl get pods -o name); do kubectl logs $pod --all-containers --prefix --tail=25; done
            kubectl get events --field-selector type=Warning --sort-by=.lastTimestamp | tail -n 20
            helm history weirlog
            kubectl get pods
            """);
    }

    /// Pods that stop together would wait for each other, so they get no time to drain.
    void delete() throws InterruptedException {
        sh("""
            kubectl delete statefulsets,jobs --all --cascade=orphan
            kubectl delete pods --all --grace-period=1 --wait=false
            helm uninstall weirlog --no-hooks --ignore-not-found
            kubectl delete namespace $HELM_NAMESPACE --wait=false
            """);
    }
}
