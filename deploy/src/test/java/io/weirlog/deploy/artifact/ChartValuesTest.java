package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What must hold for all manifests of a chart that has every part switched on.
class ChartValuesTest {
    private static final String EVERYTHING = """
        controllers: {separate: true}
        rack: {lookup: {enabled: true, image: "kubectl:1"}}
        canary: {enabled: true, existingSecret: canary}
        mirror: {from: "east:7171", existingSecret: mirror}
        declare: {topics: {orders: {}}}
        apply: {standby: false, checkSchedule: "@daily"}
        external: {enabled: true}
        kafka: {enabled: true, external: {enabled: true, type: NodePort, host: kafka}}
        archive: {encryption: "aws:kms"}
        networkPolicy: {clients: [{podSelector: {}}]}
        tls: {enabled: true, http: auto, certManager: {enabled: true, issuerRef: {name: ca}}}
        metrics: {serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}, dashboards: {enabled: true}}
        """;

    /// No number of the chart's own has so many digits.
    private static final int FIRST_NAME = 7_700_000;

    @TempDir
    private Path folder;

    private int nextName = FIRST_NAME;

    private List<JsonObject> render(String release, String namespace, String values) throws IOException {
        return Documents.yaml(new Helm(Chart.INSTALLED)
                .template()
                .withName(release)
                .withNamespace(namespace)
                .withValuesFile(Files.writeString(folder.resolve("everything.yaml"), EVERYTHING))
                .withValuesFile(Files.writeString(folder.resolve("values.yaml"), values))
                .call());
    }

    /// Returns each pod or template of pods, with its metadata.
    private List<JsonObject> pods(String values) throws IOException {
        var pods = new ArrayList<JsonObject>();
        for (var document : render(Chart.RELEASE, Chart.NAMESPACE, values)) {
            Documents.walk(document, object -> {
                if (object.get("spec") instanceof JsonObject spec && spec.has("containers")) {
                    pods.add(object);
                }
            });
        }
        return pods;
    }

    private static List<JsonObject> containers(JsonObject pod) {
        var containers = new ArrayList<>(Documents.objects(pod, "spec.containers"));
        if (pod.getAsJsonObject("spec").has("initContainers")) {
            containers.addAll(Documents.objects(pod, "spec.initContainers"));
        }
        return containers;
    }

    /// A quota refuses a pod with a container that lacks a limit or a request, and Helm does not notice that.
    @ParameterizedTest
    @CsvSource({"2, 2000", "200m, 200", "0.2, 200"})
    void everyContainerHasLimitsAndRequestsWithinThem(String cpu, int millis) throws IOException {
        var names = new TreeSet<String>();
        for (var pod : pods("resources: {requests: {cpu: 100m}, limits: {cpu: " + cpu + "}}")) {
            for (var container : containers(pod)) {
                names.add(Documents.string(container, "name"));
                assertEquals(millis, millicores(Documents.string(container, "resources.limits.cpu")));
                assertTrue(millicores(Documents.string(container, "resources.requests.cpu")) <= millis, pod::toString);
                assertTrue(
                        Documents.string(container, "resources.limits.memory").endsWith("i"));
                assertTrue(
                        Documents.string(container, "resources.requests.memory").endsWith("i"));
            }
        }
        assertEquals(Set.of("weirlog", "rack", "check", "fill", "apply", "round-trip", "canary", "mirror"), names);
    }

    private static long millicores(String cpu) {
        return cpu.endsWith("m") ? Long.parseLong(cpu.replace("m", "")) : Math.round(1000 * Double.parseDouble(cpu));
    }

    @Test
    void aLimitOfItsOwnWins() throws IOException {
        var values = """
            resources: {limits: {cpu: 2}}
            controllers: {resources: {limits: {cpu: 3}}}
            hooks: {resources: {limits: {cpu: 3}}}
            canary: {resources: {limits: {cpu: 3}}}
            mirror: {resources: {limits: {cpu: 3}}}
            """;
        for (var pod : pods(values)) {
            var isBroker = pod.get("metadata").toString().contains("component\":\"broker");
            assertEquals(isBroker ? "2" : "3", Documents.string(containers(pod).getFirst(), "resources.limits.cpu"));
        }
    }

    @Test
    void everyPodHasTheLabels() throws IOException {
        var pods = pods("{podLabels: {team: shop}, commonLabels: {site: west}}");
        assertEquals(10, pods.size());
        for (var pod : pods) {
            assertEquals("shop", Documents.string(pod, "metadata.labels.team"));
            assertEquals("west", Documents.string(pod, "metadata.labels.site"));
        }
    }

    /// YAML reads names such as `1234`, `no` and `null` as other types. Each text that the schema allows gets digits.
    ///
    /// @param omitted values that exclude others, or that replace parts of the chart
    @ParameterizedTest
    @ValueSource(strings = {"tls.authorities.secret", "tls.authorities.configMap|auth.*|fullnameOverride"})
    void textsStayTexts(String omitted) throws IOException {
        var schema = Documents.json(Chart.FOLDER.resolve("values.schema.json"));
        var values = digits(schema, "", omitted + "|maintenance|config");
        var numbers = new ArrayList<String>();
        var texts = new TreeSet<String>();
        for (var document : render(name(), name(), values.toString())) {
            Documents.walk(
                    document,
                    object -> object.asMap().forEach((key, value) -> {
                        for (var one : value.isJsonArray() ? value.getAsJsonArray() : List.of(value)) {
                            if (one instanceof JsonPrimitive leaf
                                    && leaf.getAsString().matches("7\\.?70.*")) {
                                (leaf.isString() ? texts : numbers).add(document.get("kind") + " " + key);
                            }
                        }
                    }));
        }
        assertEquals(List.of(), numbers);
        assertTrue(texts.size() > 40, texts::toString);
    }

    private String name() {
        return Integer.toString(nextName++);
    }

    /// Returns values for the texts below `schema`, or an empty object if none of them may consist of digits.
    private JsonElement digits(JsonObject schema, String path, String omitted) {
        var object = new JsonObject();
        if (path.matches(omitted)) {
            return object;
        }
        if (schema.get("properties") instanceof JsonObject properties) {
            properties.asMap().forEach((key, inner) -> {
                var value = digits(inner.getAsJsonObject(), path.isEmpty() ? key : path + "." + key, omitted);
                if (!value.equals(new JsonObject())) {
                    object.add(key, value);
                }
            });
        } else if (schema.get("additionalProperties") instanceof JsonObject entry && allowsDigits(entry)) {
            object.addProperty(name(), name());
        } else if (schema.get("items") instanceof JsonObject item && allowsDigits(item)) {
            var list = new JsonArray();
            list.add(name());
            return list;
        } else if (allowsDigits(schema)) {
            return new JsonPrimitive(name());
        }
        return object;
    }

    private static boolean allowsDigits(JsonObject schema) {
        return String.valueOf(schema.get("type")).contains("string")
                && !schema.has("enum")
                && (!schema.has("pattern")
                        || Integer.toString(FIRST_NAME).matches(Documents.string(schema, "pattern")));
    }
}
