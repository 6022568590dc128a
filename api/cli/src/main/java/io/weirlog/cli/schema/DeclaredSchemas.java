package io.weirlog.cli.schema;

import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.declare.Section;
import io.weirlog.cli.schema.SettingCommands.LevelCommand.Level;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The subjects of a file. Their keys are the options of `schema register`, the schema's `file` or `text`, and `level`.
public final class DeclaredSchemas implements Section {
    private final Map<String, Subject> subjects = new HashMap<>();
    /// For each compared subject that needs a new version, the other subjects that must get theirs first.
    private final Map<String, Optional<List<String>>> needs = new HashMap<>();

    private final Set<String> comparing = new HashSet<>();
    private final Set<String> made = new HashSet<>();

    private record Subject(RegisterSchemaRequest request, Optional<CompatibilityLevel> level) {}

    private static final class Flags {
        @Mixin
        private final SchemaFile file = new SchemaFile();

        @Option(names = "--normalize")
        private boolean normalize;

        @Option(names = "--level")
        private Optional<Level> level = Optional.empty();
    }

    @Override
    public Declared read(Entry entry) throws CommandFailed {
        var file = entry.take("file");
        var text = entry.take("text");
        var path = file.flatMap(
                given -> given.attempt(one -> one.file().toAbsolutePath().toString()));
        var flags = entry.options(Flags::new, given -> given, entry.name(), path.orElse("-"));
        if (file.isPresent() == text.isPresent()) {
            throw new CommandFailed("needs either file or text");
        }
        var source = file.or(() -> text).orElseThrow();
        flags.flatMap(given -> source.attempt(one -> {
                    var input = new ByteArrayInputStream(one.text().getBytes(StandardCharsets.UTF_8));
                    var request = RegisterSchemaRequest.newBuilder()
                            .setSubject(entry.name())
                            .setSchema(given.file.read(input))
                            .setNormalize(given.normalize);
                    return new Subject(request.build(), given.level.map(Level::message));
                }))
                .ifPresent(subject -> subjects.put(entry.name(), subject));
        return comparison -> compare(source, entry.name(), comparison);
    }

    private Subject subject(String name) {
        return Optional.ofNullable(subjects.get(name)).orElseThrow();
    }

    private void compare(Entry source, String name, Comparison comparison) {
        var client = comparison.client();
        var subject = subject(name);
        var own = client.schemas().settings(name).getOwn().getLevel();
        var level = subject.level().filter(wanted -> wanted != own);
        level.ifPresent(wanted -> comparison.add(
                Step.SCHEMA_LEVELS,
                List.of("level " + word(own) + " -> " + word(wanted)),
                () -> client.schemas().setLevel(name, wanted)));
        var first = needs(client, name);
        if (first.isEmpty()) {
            return;
        }
        // The registry can check a schema only when it has the schema's references.
        if (first.get().isEmpty()) {
            var request = CheckCompatibilityRequest.newBuilder()
                    .setSubject(name)
                    .setSchema(subject.request().getSchema());
            level.map(wanted -> wanted == CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED
                            ? client.schemas().settings("").getEffective().getLevel()
                            : wanted)
                    .ifPresent(request::setLevel);
            comparison.validate(() -> client.calls()
                    .call(SchemaServiceGrpc.getCheckCompatibilityMethod(), request.build())
                    .getIncompatibilitiesList()
                    .forEach(one -> source.fault("is incompatible: " + one.getMessage())));
        }
        comparison.add(Step.SCHEMAS, List.of("register a new version"), () -> register(name, comparison));
    }

    /// Returns empty if the subject has the schema, and otherwise the declared subjects that must be registered first.
    private synchronized Optional<List<String>> needs(WeirlogClient client, String name) {
        var known = needs.get(name);
        if (known != null) {
            return known;
        }
        if (!comparing.add(name)) {
            throw new IllegalArgumentException("the references of " + name + " form a cycle");
        }
        try {
            var request = subject(name).request();
            var first = request.getSchema().getReferencesList().stream()
                    .filter(one -> subjects.containsKey(one.getSubject()) && !isFixed(client, one))
                    .map(SchemaReference::getSubject)
                    .filter(other -> needs(client, other).isPresent())
                    .toList();
            var lookUp = LookUpSchemaRequest.newBuilder()
                    .setSubject(name)
                    .setSchema(request.getSchema())
                    .setNormalize(request.getNormalize())
                    .setAsRegistration(true);
            boolean exists = first.isEmpty()
                    && finds(() -> client.calls().call(SchemaServiceGrpc.getLookUpSchemaMethod(), lookUp.build()));
            var result = exists ? Optional.<List<String>>empty() : Optional.of(first);
            needs.put(name, result);
            return result;
        } finally {
            comparing.remove(name);
        }
    }

    private static boolean isFixed(WeirlogClient client, SchemaReference reference) {
        return reference.getVersion() > 0
                && finds(() -> client.schemas().get(reference.getSubject(), OptionalInt.of(reference.getVersion())));
    }

    private static boolean finds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA) {
                throw e;
            }
            return false;
        }
    }

    private synchronized void register(String name, Comparison comparison) {
        if (!made.contains(name)) {
            var client = comparison.client();
            needs(client, name).orElseThrow().forEach(other -> register(other, comparison));
            client.schemas()
                    .register(subject(name).request())
                    .getWarningsList()
                    .forEach(one -> comparison.warn(one.getMessage()));
            made.add(name);
        }
    }

    private static String word(CompatibilityLevel level) {
        return level == CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED
                ? Level.INHERIT.toString()
                : SchemaTexts.word(level);
    }

    @Override
    public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
        var selection =
                ListSchemaVersionsRequest.newBuilder().setLatestOnly(true).setIncludeSchemas(true);
        var latest = client.schemas().versions(selection.build());
        var numbers = latest.stream().collect(Collectors.toMap(SchemaVersion::getSubject, SchemaVersion::getVersion));
        var exported = new TreeMap<String, Map<String, Object>>();
        for (var version : latest) {
            var schema = version.getSchema();
            var values = new LinkedHashMap<String, Object>();
            values.put("format", SchemaTexts.word(schema.getType()));
            values.put("text", schema.getText());
            if (schema.getReferencesCount() > 0) {
                // Another cluster numbers its versions from 1.
                values.put(
                        "reference",
                        schema.getReferencesList().stream()
                                .map(one -> one.getName() + "=" + one.getSubject() + ":"
                                        + (numbers.getOrDefault(one.getSubject(), 0) == one.getVersion()
                                                ? "latest"
                                                : one.getVersion()))
                                .toList());
            }
            values.put(
                    "level",
                    word(client.schemas()
                            .settings(version.getSubject())
                            .getOwn()
                            .getLevel()));
            values.remove("level", Level.INHERIT.toString());
            exported.put(version.getSubject(), values);
        }
        return exported;
    }
}
