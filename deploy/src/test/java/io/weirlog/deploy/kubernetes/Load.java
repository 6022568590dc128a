package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import io.weirlog.deploy.artifact.BuiltImage;

/// Runs [LoadProgram] in a pod, which ends with the release's namespace.
final class Load {
    private static final String POD = """
        apiVersion: v1
        kind: Pod
        metadata: {name: load}
        spec:
          enableServiceLinks: false
          containers:
            - name: load
              image: %s
              command: [sleep, "7200"]
              resources: {requests: {cpu: 50m}}
              volumeMounts:
                - {name: classes, mountPath: /load/io/weirlog/deploy/kubernetes}
                - {name: tls, mountPath: /tls}
                - {name: admin, mountPath: /admin}
          volumes:
            - {name: classes, configMap: {name: load}}
            - {name: tls, secret: {secretName: weirlog-tls, optional: true}}
            - {name: admin, secret: {secretName: weirlog-admin, optional: true}}
        """.formatted(BuiltImage.NAME);

    private final Run program;
    private int requests;

    private Load(Run program) {
        this.program = program;
    }

    static Load start(Release release) throws InterruptedException {
        var name = LoadProgram.class.getName();
        release.sh("kubectl create configmap load --from-file=deploy/target/test-classes/" + name.replace('.', '/')
                + ".class\nkubectl create -f - <<END\n" + POD + "END");
        release.sh("kubectl wait --for=condition=Ready pod/load --timeout=5m");
        // The image's cache for fast starts needs the jars in their own order.
        var load = new Load(release.start("""
            jars=$(kubectl exec load -- cat /opt/weirlog/lib/class-path | sed 's#^#/opt/weirlog/lib/#' | paste -sd:)
            kubectl exec -i load -- java -Xms64m -Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
            -XX:AOTCache=/opt/weirlog/lib/aot --enable-native-access=ALL-UNNAMED -cp "$jars:/load" %s
            """.formatted(name)));
        load.awaitMore();
        return load;
    }

    /// Waits until every partition has acknowledged another record, on both protocols. No write may have failed.
    void awaitMore() throws InterruptedException {
        ask("more");
    }

    /// Finishes the writes in flight and starts no more, for a history in which the cluster must go down.
    void pause() throws InterruptedException {
        ask("pause");
    }

    void resume() throws InterruptedException {
        ask("resume");
    }

    /// Checks that no write has failed, and that each acknowledged record is stored once and in order. Unless the load
    /// is paused, the cluster must also take new records.
    void verify() throws InterruptedException {
        System.out.println(ask("verify"));
    }

    private String ask(String request) throws InterruptedException {
        var prefix = "answer " + ++requests + ": ";
        assertTrue(program.isAlive(), program::output);
        program.send(request);
        return program.line(line -> line.startsWith(prefix), Kubernetes.COMMAND_SECONDS);
    }
}
