package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import com.marcnuri.helm.Helm;
import io.weirlog.deploy.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The chart, rendered by Helm with some values.
///
/// @param documents all manifests, in Helm's order
record Chart(List<JsonObject> documents) {
    static final Path FOLDER = Repository.ROOT.resolve("deploy/helm/weirlog");
    static final String RELEASE = "weirlog";
    static final String NAMESPACE = "streams";

    /// The address of the machine that all pods run on.
    static final String MACHINE = "192.0.2.7";

    /// How the chart asks the cluster what runs. Rendered here, Helm would dial whatever address it finds.
    static final String CONFIGURATION =
            "lookup \"v1\" \"ConfigMap\" .Release.Namespace (include \"weirlog.fullname\" .)";

    static final String STATEFUL_SET = "lookup \"apps/v1\" \"StatefulSet\" .root.Release.Namespace .name";
    static final String SECRET = "lookup \"v1\" \"Secret\" .namespace .name";
    static final String CLAIM = "lookup \"v1\" \"PersistentVolumeClaim\" .root.Release.Namespace $claim";
    private static final String RELEASED_SECRET = "lookup \"v1\" \"Secret\" .Release.Namespace $name";
    static final String ALL_SECRETS = "lookup \"v1\" \"Secret\" .Release.Namespace \"\"";
    static final Path INSTALLED = temporary();

    private static Path temporary() {
        try {
            var folder = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "chart");
            return copy(folder, Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A copy of the chart that asks no cluster, and has no hooks but the manifests of some: this way to call Helm
    /// renders none.
    ///
    /// @param replaced texts to replace, each of which must be there: what asks the cluster by what it would answer
    static Path copy(Path folder, Map<String, String> replaced) throws IOException {
        return copy(FOLDER, folder, replaced);
    }

    /// The same for the chart in `source`, which may be that of a release.
    static Path copy(Path source, Path folder, Map<String, String> replaced) throws IOException {
        var replacements = new TreeMap<>(replaced);
        replacements.put("helm.sh/hook: ", "weirlog.test/hook: ");
        var missing = new TreeSet<>(replacements.keySet());
        List.of(CONFIGURATION, STATEFUL_SET, SECRET, RELEASED_SECRET, ALL_SECRETS, CLAIM)
                .forEach(lookup -> replacements.putIfAbsent(lookup, "dict"));
        try (var files = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var text = Files.readString(file);
                for (var replacement : replacements.entrySet()) {
                    if (text.contains(replacement.getKey())) {
                        missing.remove(replacement.getKey());
                        text = text.replace(replacement.getKey(), replacement.getValue());
                    }
                }
                assertFalse(text.contains("lookup \""), () -> file + " asks the cluster in another way");
                var to = folder.resolve(source.relativize(file).toString());
                Files.createDirectories(to.getParent());
                Files.writeString(to, text);
            }
        }
        assertEquals(Set.of(), missing, "not in the chart any more");
        return folder.toAbsolutePath();
    }

    /// @param values each `key=value`, as for `helm --set`
    static Chart render(String... values) {
        return new Chart(Documents.yaml(text(values)));
    }

    /// @param name of a file of values in the chart's folder, as for `helm -f`
    static Chart renderFile(String name, String... values) {
        return new Chart(Documents.yaml(text(INSTALLED, List.of(FOLDER.resolve(name)), values)));
    }

    static String text(String... values) {
        return text(INSTALLED, values);
    }

    /// @param copy of the chart
    static String text(Path copy, String... values) {
        return text(copy, List.of(), values);
    }

    /// @param files of values, as for `helm -f`
    static String text(Path copy, List<Path> files, String... values) {
        var template = new Helm(copy).template().withName(RELEASE).withNamespace(NAMESPACE);
        files.forEach(template::withValuesFile);
        for (var value : values) {
            var equals = value.indexOf('=');
            template.set(value.substring(0, equals), value.substring(equals + 1));
        }
        return template.call();
    }

    List<JsonObject> all(String kind) {
        return documents.stream()
                .filter(one -> Documents.string(one, "kind").equals(kind))
                .toList();
    }

    /// The one manifest of a kind and name.
    JsonObject get(String kind, String name) {
        return find(kind, name).orElseThrow(() -> new AssertionError("there is no " + kind + " " + name));
    }

    Optional<JsonObject> find(String kind, String name) {
        return all(kind).stream()
                .filter(one -> Documents.string(one, "metadata.name").equals(name))
                .findFirst();
    }

    /// A file that the brokers' pods mount.
    String file(String name) {
        return Documents.at(get("StatefulSet", RELEASE), "spec.template.metadata.annotations")
                .getAsJsonObject()
                .get("files.weirlog.io/" + name)
                .getAsString();
    }

    /// Renders an upgrade with `values` in a Kubernetes that holds these documents. Files stand in for its answers.
    Chart upgrade(Path folder, String... values) throws IOException {
        var read = ".root.Files.Get (printf \"%s.json\" %s) | default \"{}\" | fromJson";
        var chart = copy(
                Files.createTempDirectory(folder, "chart"),
                Map.of(
                        CONFIGURATION,
                        ".Files.Get \"ConfigMap-weirlog.json\" | default \"{}\" | fromJson",
                        STATEFUL_SET,
                        read.formatted("StatefulSet-%s", ".name"),
                        CLAIM,
                        read.formatted("PersistentVolumeClaim-%s", "$claim"),
                        SECRET,
                        read.formatted("Secret-%s%s", ".namespace .name"),
                        ALL_SECRETS,
                        "dict \"items\" list",
                        "if .Release.IsUpgrade",
                        "if true",
                        "if $root.Release.IsUpgrade",
                        "if true"));
        for (var document : documents) {
            var metadata = document.getAsJsonObject("metadata");
            var name = (metadata.has("namespace") ? Documents.string(metadata, "namespace") : "")
                    + Documents.string(metadata, "name");
            Files.writeString(
                    chart.resolve(Documents.string(document, "kind") + "-" + name + ".json"), document.toString());
        }
        var upgraded = new Chart(Documents.yaml(text(chart, values)));
        upgraded.documents().forEach(Manifests::check);
        return upgraded;
    }

    /// @param workload or a pod by itself
    static JsonObject pod(JsonObject workload) {
        var alone = Documents.string(workload, "kind").equals("Pod");
        return Documents.at(workload, alone ? "spec" : "spec.template.spec").getAsJsonObject();
    }

    static JsonObject container(JsonObject workload) {
        return Documents.objects(pod(workload), "containers").getFirst();
    }

    /// The variables of one pod's container, as Kubernetes would set them.
    ///
    /// @param zone the label of the machine; empty where there is none
    static Map<String, String> environment(JsonObject statefulSet, int number, String zone) {
        return environment(statefulSet, Documents.string(statefulSet, "metadata.name") + "-" + number, zone);
    }

    /// The same for any workload with a template of pods, by the pod's name. Secrets count as absent.
    static Map<String, String> environment(JsonObject workload, String name, String zone) {
        var environment = new TreeMap<String, String>();
        for (var variable : Documents.objects(container(workload), "env")) {
            if (variable.has("valueFrom")
                    && variable.getAsJsonObject("valueFrom").has("secretKeyRef")) {
                continue;
            }
            var value = variable.has("value")
                    ? Documents.string(variable, "value")
                    : switch (Documents.string(variable, "valueFrom.fieldRef.fieldPath")) {
                        case "metadata.name" -> name;
                        case "metadata.labels['topology.kubernetes.io/zone']" -> zone;
                        case "status.hostIP" -> MACHINE;
                        case String other -> throw new AssertionError("a pod has no " + other);
                    };
            environment.put(Documents.string(variable, "name"), value);
        }
        return environment;
    }
}
