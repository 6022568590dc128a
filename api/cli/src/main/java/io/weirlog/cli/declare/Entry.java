package io.weirlog.cli.declare;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.common.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// A key of a file with its value, or an item of a list. Values stay literal text, so `010` is not 8.
///
/// A fault is recorded with its line, and reading goes on, so that one run names all faults.
public final class Entry {
    private final DeclarationFile file;
    private final @Nullable Entry parent;
    private final String name;
    private final int line;
    private final Node value;
    private final Set<String> known = new TreeSet<>();
    private @Nullable Map<String, Entry> keys;

    /// Derives a value, or throws a checked exception or an [IllegalArgumentException] that names a fault.
    public interface Reader<T, R> {
        R read(T given) throws IOException, CommandFailed;
    }

    private record Argument(Entry entry, String text) {}

    /// @param place the key, or the value if there is no key
    Entry(DeclarationFile file, @Nullable Entry parent, String name, Node place, Node value) {
        this.file = file;
        this.parent = parent;
        this.name = name;
        this.line = place.getStartMark().getLine() + 1;
        this.value = value;
    }

    /// @throws IllegalArgumentException if there is a problem
    public static void refuse(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
    }

    public String name() {
        return name;
    }

    String place() {
        return file.name() + ":" + line;
    }

    public Entry document() {
        return parent == null ? this : parent.document();
    }

    private String path() {
        return (parent == null ? "" : parent.path()) + (name.isEmpty() ? "" : "." + name);
    }

    public void fault(String cause) {
        file.fault(line, path().isEmpty() ? cause : path().substring(1) + ": " + cause);
    }

    /// Returns the reader's result, or records its failure as a fault of this entry.
    public <R> Optional<R> attempt(Reader<Entry, R> reader) {
        try {
            return Optional.of(reader.read(this));
        } catch (ParameterException wrong) {
            fault(String.valueOf(wrong.getMessage()).replaceFirst("^Invalid value for option .*?: ", ""));
        } catch (IOException | CommandFailed | IllegalArgumentException wrong) {
            fault(ErrorLines.describe(wrong));
        }
        return Optional.empty();
    }

    boolean isNull() {
        return value.getTag().equals(Tag.NULL);
    }

    /// @throws IllegalArgumentException unless the value is a single one
    public String text() {
        if (!(value instanceof ScalarNode scalar) || isNull()) {
            throw new IllegalArgumentException(isNull() ? "has no value" : "must be a single value");
        }
        // A rule would take a word processor's quotes as part of a name, and match nothing. Later in the text they
        // are punctuation, around which Helm drops the user's own quotes.
        refuse(DeclarationFile.lookalike(scalar.isPlain() ? scalar.getValue().replaceAll("(?<=.)\\p{P}", "") : ""));
        return scalar.getValue();
    }

    /// Returns the value as a path, which is relative to the file.
    public Path file() {
        return file.path().resolveSibling(text());
    }

    /// Returns the items of a list. Any other value counts as a list with one item.
    public List<Entry> items() {
        return value instanceof SequenceNode list
                ? list.getValue().stream()
                        .map(item -> new Entry(file, this, "", item, item))
                        .toList()
                : List.of(this);
    }

    Collection<Entry> children() {
        return keys().values();
    }

    private Map<String, Entry> keys() {
        if (keys != null) {
            return keys;
        }
        var found = new LinkedHashMap<String, Entry>();
        if (value instanceof MappingNode mapping) {
            for (var pair : mapping.getValue()) {
                var key = pair.getKeyNode();
                new Entry(file, this, "", key, key)
                        .attempt(Entry::text)
                        .map(text -> new Entry(file, this, text, key, pair.getValueNode()))
                        .ifPresent(entry -> entry.putInto(found));
            }
        } else {
            fault(
                    isNull()
                            ? "has no value: write {} for none"
                            : "must consist of `key: value`, with a space after the colon");
        }
        keys = found;
        return found;
    }

    /// Returns false, and records a fault, if the name is taken.
    boolean putInto(Map<String, Entry> entries) {
        var first = entries.putIfAbsent(name, this);
        if (first != null) {
            fault("is given twice, first at " + first.place());
        }
        return first == null;
    }

    /// Returns a key that is no option. Ask for such keys before you call [#options].
    public Optional<Entry> take(String key) {
        known.add(key);
        return Optional.ofNullable(keys().get(key));
    }

    /// Returns the entry that a fault of this key belongs to.
    public Entry at(String key) {
        return keys().getOrDefault(key, this);
    }

    public boolean isTrue(String key) {
        return take(key)
                .flatMap(given -> given.attempt(one -> switch (one.text()) {
                    case "true", "True", "TRUE" -> true;
                    case "false", "False", "FALSE" -> false;
                    default -> throw new IllegalArgumentException("must be true or false");
                }))
                .orElse(false);
    }

    void refuseUnknownKeys() {
        var meant = "is an unknown key";
        children().stream()
                .filter(child -> !known.contains(child.name))
                .forEach(child -> child.fault(Spelling.nearest(child.name, known)
                        .map(near -> meant + "; did you mean " + near + "?")
                        .orElse(meant + "; the keys are " + String.join(", ", known))));
    }

    /// Parses the remaining keys as the long options of a command. Any other key is a fault.
    ///
    /// @param flags creates an object with picocli's annotations
    /// @param reader checks and converts the options; it must accept each valid value also without the others
    /// @param parameters the arguments that have no option
    public <T, R> Optional<R> options(Supplier<T> flags, Reader<T, R> reader, String... parameters) {
        var arguments = new ArrayList<Argument>();
        for (var option : CommandSpec.forAnnotatedObject(flags.get()).options()) {
            var key = option.longestName().substring(2);
            for (var given :
                    known.contains(key) ? List.<Entry>of() : take(key).stream().toList()) {
                boolean isMap = option.typeInfo().isMap() && given.value instanceof MappingNode;
                for (var one : isMap ? given.children() : option.isMultiValue() ? given.items() : List.of(given)) {
                    var start = "--" + key + "=" + (isMap ? one.name + "=" : "");
                    one.attempt(Entry::text).ifPresent(text -> arguments.add(new Argument(one, start + text)));
                }
            }
        }
        refuseUnknownKeys();
        Reader<List<Argument>, R> parser = some -> reader.read(parse(flags.get(), some, parameters));
        try {
            return Optional.of(parser.read(arguments));
        } catch (IOException | CommandFailed | IllegalArgumentException | ParameterException _) {
            // Each value is tried alone, to find the lines. What fails only together is a fault of this entry.
            arguments.removeIf(
                    one -> one.entry.attempt(_ -> parser.read(List.of(one))).isEmpty());
            return attempt(_ -> parser.read(arguments));
        }
    }

    private static <T> T parse(T flags, List<Argument> arguments, String... parameters) {
        var command = CommandSpec.create().addMixin("flags", CommandSpec.forAnnotatedObject(flags));
        Converters.addTo(new CommandLine(command))
                .setExpandAtFiles(false)
                .setAllowOptionsAsOptionParameters(true)
                .parseArgs(Stream.of(arguments.stream().map(Argument::text), Stream.of("--"), Stream.of(parameters))
                        .flatMap(words -> words)
                        .toArray(String[]::new));
        return flags;
    }
}
