package io.weirlog.cli.migrate;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.server.config.Units;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMetadata;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaSettings;
import io.weirlog.v1.SchemaTags;
import io.weirlog.v1.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a whole registry into memory. Any failure ends the reading, because a part could hide the highest id.
final class RegistryReader {
    private static final int SUBJECTS_AT_ONCE = 8;
    /// An estimate of the heap that a run takes for a subject or a version, without its texts.
    private static final int ENTRY_BYTES = 512;

    private static final int GUID_CHARS = 36;

    private static final Set<String> LEVEL_FIELDS = Set.of("compatibilityLevel", "compatibility");
    private static final Set<String> ESSENTIAL_FIELDS = Set.of("defaultRuleSet", "overrideRuleSet", "alias");

    private final RegistryRoutes routes;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    /// Subjects often share a schema.
    private final Map<SchemaDefinition, SchemaDefinition> schemas = new ConcurrentHashMap<>();

    private final Set<String> guids = ConcurrentHashMap.newKeySet();

    RegistryReader(RegistryRoutes routes, long bytesMax) {
        this.routes = routes;
        this.bytesMax = bytesMax;
    }

    /// @throws CompletionException with the cause, if a subject cannot be read
    SourceRegistry read() throws IOException, InterruptedException {
        var subjects = names().stream()
                .gather(Gatherers.mapConcurrent(SUBJECTS_AT_ONCE, name -> {
                    try {
                        return subject(name);
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                }))
                .toList();
        return new SourceRegistry(settings(""), subjects, guids);
    }

    /// Returns empty if the server has no such thing.
    private <T> Optional<T> get(String path, Function<JsonElement, T> reading)
            throws IOException, InterruptedException {
        var answer = routes.get(path);
        try {
            return answer.map(reading);
        } catch (IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            throw routes.failure(path, "the answer does not have the form of Confluent's routes");
        }
    }

    private <T> Optional<List<T>> list(String path, Function<JsonElement, T> item)
            throws IOException, InterruptedException {
        return get(
                path, json -> json.getAsJsonArray().asList().stream().map(item).toList());
    }

    private void count(long more) throws IOException {
        if (bytes.addAndGet(more) > bytesMax) {
            throw new IOException("the registry takes more than " + Units.showSize(bytesMax)
                    + ", a quarter of this command's heap: allow more with WEIRLOG_JAVA_OPTS=-Xmx...");
        }
    }

    private SortedSet<String> names() throws IOException, InterruptedException {
        var names = names("/subjects?deleted=true");
        for (var context : list("/contexts", JsonElement::getAsString).orElse(List.of())) {
            if (!context.equals(".")) {
                names.addAll(
                        names("/subjects?deleted=true&subjectPrefix=" + RegistryRoutes.encoded(":" + context + ":")));
            }
        }
        return names;
    }

    /// A server may cut the list at any length, so only a page without new names ends it.
    private SortedSet<String> names(String path) throws IOException, InterruptedException {
        var names = new TreeSet<String>();
        while (true) {
            var page = list(names.isEmpty() ? path : path + "&offset=" + names.size(), JsonElement::getAsString)
                    .orElseThrow(() -> routes.failure(path, "the server has no such route: check the URL"));
            count(page.stream()
                    .filter(name -> !names.contains(name))
                    .mapToLong(name -> ENTRY_BYTES + name.length())
                    .sum());
            if (!names.addAll(page)) {
                return names;
            }
        }
    }

    private static String versionsPath(String subject) {
        return "/subjects/" + RegistryRoutes.encoded(subject) + "/versions";
    }

    private SourceRegistry.Subject subject(String name) throws IOException, InterruptedException {
        var path = versionsPath(name);
        // In this order a version that arrives between the two calls does not pass for a deleted one.
        var all = list(path + "?deleted=true", RegistryReader::number).orElseThrow(() -> vanished(path));
        var live = Set.copyOf(list(path, RegistryReader::number).orElse(List.of()));
        var versions = new ArrayList<SourceRegistry.Version>();
        for (int number : new TreeSet<>(all)) {
            var key = new VersionKey(name, number);
            var read = get(
                            path + "/" + number + "?deleted=true",
                            json -> version(key, notingGuid(json.getAsJsonObject()), !live.contains(number)))
                    .orElseThrow(() -> vanished(path + "/" + number));
            var schema = pinned(read.schema());
            var earlier = schemas.putIfAbsent(schema, schema);
            count(ENTRY_BYTES + (earlier == null ? schema.getSerializedSize() : 0));
            var shared = earlier == null ? schema : earlier;
            versions.add(new SourceRegistry.Version(
                    key, read.id(), shared, read.deleted(), read.hasSensitiveMetadata(), read.obstacle()));
        }
        return new SourceRegistry.Subject(name, versions, settings("/" + RegistryRoutes.encoded(name)));
    }

    private JsonObject notingGuid(JsonObject version) {
        if (isSet(version.get("guid"))) {
            var guid = field(version, "guid").getAsString();
            guids.add(guid.substring(0, Math.min(guid.length(), GUID_CHARS)).toLowerCase(Locale.ROOT));
        }
        return version;
    }

    private IOException vanished(String path) {
        return routes.failure(path, "it is listed but not found: if it was just deleted, run again");
    }

    /// Some servers keep -1 for the latest version in a reference.
    private SchemaDefinition pinned(SchemaDefinition schema) throws IOException, InterruptedException {
        var pinned = schema.toBuilder();
        for (var reference : pinned.getReferencesBuilderList()) {
            if (reference.getVersion() < 1) {
                list(versionsPath(reference.getSubject()), RegistryReader::number).stream()
                        .flatMap(List::stream)
                        .max(Integer::compare)
                        .ifPresent(reference::setVersion);
            }
        }
        return pinned.build();
    }

    private static SourceRegistry.Version version(VersionKey key, JsonObject json, boolean deleted) {
        var typeName = isSet(json.get("schemaType")) ? field(json, "schemaType").getAsString() : "AVRO";
        var type = constant(SchemaType.values(), "SCHEMA_TYPE_", typeName);
        var schema = SchemaDefinition.newBuilder().setText(field(json, "schema").getAsString());
        type.ifPresent(schema::setType);
        if (isSet(json.get("references"))) {
            for (var element : field(json, "references").getAsJsonArray()) {
                var reference = element.getAsJsonObject();
                schema.addReferences(SchemaReference.newBuilder()
                        .setName(field(reference, "name").getAsString())
                        .setSubject(field(reference, "subject").getAsString().replaceFirst("^:\\.:", ""))
                        .setVersion(number(field(reference, "version"))));
            }
        }
        // Confluent's registry encrypts sensitive properties, and Weirlog would not.
        boolean isSensitive = json.get("metadata") instanceof JsonObject metadata && isSet(metadata.get("sensitive"));
        if (isSet(json.get("metadata")) && !isSensitive) {
            schema.setMetadata(metadata(field(json, "metadata").getAsJsonObject()));
        }
        var obstacle = isSet(json.get("ruleSet"))
                ? Optional.of("it has a ruleSet, which Weirlog does not support; its rules may encrypt fields")
                : Optional.of("its format " + typeName + " is not supported").filter(_ -> type.isEmpty());
        return new SourceRegistry.Version(
                key, number(field(json, "id")), schema.build(), deleted, isSensitive, obstacle);
    }

    private static SchemaMetadata.Builder metadata(JsonObject json) {
        var metadata = SchemaMetadata.newBuilder();
        if (json.get("properties") instanceof JsonObject properties) {
            properties.asMap().entrySet().stream()
                    .filter(property -> !property.getValue().isJsonNull())
                    .forEach(property -> metadata.putProperties(
                            property.getKey(), property.getValue().getAsString()));
        }
        if (json.get("tags") instanceof JsonObject tags) {
            tags.asMap().forEach((path, names) -> {
                var list = SchemaTags.newBuilder();
                names.getAsJsonArray().forEach(name -> list.addNames(name.getAsString()));
                metadata.putTags(path, list.build());
            });
        }
        return metadata;
    }

    /// @param suffix empty for the registry
    private SourceRegistry.Settings settings(String suffix) throws IOException, InterruptedException {
        var values = SchemaSettings.newBuilder();
        var obstacles = new ArrayList<String>();
        var leftOut = new ArrayList<String>();
        var config = get("/config" + suffix, JsonElement::getAsJsonObject).orElseGet(JsonObject::new);
        config.asMap().forEach((name, value) -> {
            if (LEVEL_FIELDS.contains(name) && value instanceof JsonPrimitive level) {
                constant(CompatibilityLevel.values(), "COMPATIBILITY_LEVEL_", level.getAsString())
                        .ifPresentOrElse(values::setLevel, () -> obstacles.add("the level " + level));
            } else if (name.equals("normalize") && value instanceof JsonPrimitive flag && flag.isBoolean()) {
                values.setNormalize(flag.getAsBoolean());
            } else if (isSet(value)) {
                (ESSENTIAL_FIELDS.contains(name) ? obstacles : leftOut).add("the config " + name);
            }
        });
        var mode = get("/mode" + suffix, JsonElement::getAsJsonObject).orElseGet(JsonObject::new);
        if (mode.get("mode") instanceof JsonPrimitive name) {
            constant(SchemaMode.values(), "SCHEMA_MODE_", name.getAsString())
                    .ifPresentOrElse(values::setMode, () -> obstacles.add("the mode " + name));
        }
        return new SourceRegistry.Settings(values.build(), obstacles, leftOut);
    }

    private static <E extends Enum<E>> Optional<E> constant(E[] constants, String prefix, String name) {
        return Stream.of(constants)
                .filter(constant -> constant.name().equals(prefix + name.toUpperCase(Locale.ROOT)))
                .findFirst();
    }

    private static int number(JsonElement json) {
        return Integer.parseInt(json.getAsString());
    }

    private static JsonElement field(JsonObject json, String name) {
        return Optional.ofNullable(json.get(name)).orElseThrow(IllegalStateException::new);
    }

    /// Servers write a missing value as null, false or something empty.
    private static boolean isSet(@Nullable JsonElement json) {
        return switch (json) {
            case JsonObject object -> object.asMap().values().stream().anyMatch(RegistryReader::isSet);
            case JsonArray array -> !array.isEmpty();
            case JsonPrimitive value ->
                value.isBoolean() ? value.getAsBoolean() : !value.getAsString().isEmpty();
            case null, default -> false;
        };
    }
}
