package io.weirlog.cli.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/// The options that lead to the API server of Kubernetes. The defaults are those of a pod.
public final class KubernetesOptions {
    @Option(
            names = "--api-host",
            paramLabel = "HOST",
            defaultValue = "${env:KUBERNETES_SERVICE_HOST:-}",
            description = "The API server; default KUBERNETES_SERVICE_HOST.")
    private String host = "";

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            defaultValue = "${env:KUBERNETES_SERVICE_PORT:-443}",
            description = "The API server's port; default KUBERNETES_SERVICE_PORT, or 443.")
    private int port;

    @Option(
            names = "--service-account",
            paramLabel = "FOLDER",
            description = "The directory that contains the files 'token' and 'ca.crt'. The default is the directory"
                    + " of the pod's service account.")
    private Path account = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /// @param names the names that will become parts of URLs
    public KubernetesApi connect(List<String> names) throws CommandFailed, IOException {
        if (host.isEmpty()) {
            throw new IllegalArgumentException("the API server is unknown: run this in a pod, or give --api-host");
        }
        for (var name : names) {
            if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
                throw new IllegalArgumentException("'" + name + "' is not a valid name in Kubernetes");
            }
        }
        return new KubernetesApi(host, port, account);
    }
}
