package io.weirlog.cli.declare;

import io.weirlog.cli.support.ErrorLines;
import io.weirlog.server.config.Units;
import io.weirlog.server.input.Lookalikes;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.input.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.comments.CommentLine;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.parser.ParserException;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/// A YAML file and its faults. Only the tree of nodes is read, so a file can never instantiate a class.
record DeclarationFile(Path path, Collection<Map.Entry<Integer, String>> found) {
    private static final int BYTES_MAX = 16 * 1024 * 1024;
    private static final int ALIASES_MAX = 10_000;

    DeclarationFile(Path path) {
        this(path, new ConcurrentLinkedQueue<>());
    }

    private boolean isStandardInput() {
        return path.toString().equals("-");
    }

    String name() {
        return isStandardInput() ? "the input" : path.toString();
    }

    List<Entry> documents(InputStream standardInput) {
        var text = "";
        var documents = new ArrayList<Entry>();
        try (var input = isStandardInput() ? standardInput : Files.newInputStream(path)) {
            var bytes = input.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it is larger than " + Units.showBytes(BYTES_MAX));
            }
            text = TextFiles.text(bytes);
            for (var composer = composer(text); composer.checkNode(); ) {
                var root = composer.getNode();
                documents.add(new Entry(this, null, "", root, root));
            }
        } catch (MalformedInput malformed) {
            fault(malformed.line(), malformed.problem() + ": save it as UTF-8");
        } catch (MarkedYAMLException malformed) {
            var mark = malformed.getProblemMark();
            var hint = String.valueOf(malformed.getMessage()).contains("alias")
                    ? "; quote a value that begins with *"
                    : "";
            fault(mark == null ? 1 : mark.getLine() + 1, "not YAML: " + malformed.getProblem() + hint);
            // The parser takes such a character for a letter, and stumbles only later.
            var lines = text.lines().toList();
            for (int index = 0; index < lines.size(); index++) {
                int line = index + 1;
                lookalike(lines.get(index).replaceFirst("(^|\\s)#.*", "")).ifPresent(cause -> fault(line, cause));
            }
        } catch (IOException unreadable) {
            fault(1, "cannot be read: " + ErrorLines.describe(unreadable));
        } catch (YAMLException malformed) {
            fault(1, "not YAML: " + malformed.getMessage());
        }
        documents.removeIf(Entry::isNull);
        return documents;
    }

    private static Composer composer(String text) {
        var options = new LoaderOptions();
        options.setCodePointLimit(BYTES_MAX);
        options.setMaxAliasesForCollections(ALIASES_MAX);
        options.setMergeOnCompose(true);
        return new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options) {
            // Nothing evaluates a tag such as !env or !include, so its argument would pass for the value.
            @Override
            protected Node composeScalarNode(String anchor, List<CommentLine> comments) {
                var node = super.composeScalarNode(anchor, comments);
                if (node.getTag().isSecondary()) {
                    throw new ParserException(null, null, "unknown tag " + node.getTag(), node.getStartMark());
                }
                return node;
            }

            // The library would merge a mapping into itself forever.
            @Override
            protected void composeMappingChildren(List<NodeTuple> children, MappingNode node) {
                super.composeMappingChildren(children, node);
                if (node.isTwoStepsConstruction()) {
                    throw new ParserException(null, null, "an anchor contains itself", node.getStartMark());
                }
            }
        };
    }

    /// Names the first character that a word processor has put in place of a space or a quote.
    static Optional<String> lookalike(String text) {
        return text.chars()
                .mapToObj(one -> (char) one)
                .filter(Lookalikes::contains)
                .map(one -> "has " + Lookalikes.name(one) + ": " + Lookalikes.remedy(one))
                .findFirst();
    }

    /// Thread-safe.
    void fault(int line, String text) {
        found.add(Map.entry(line, text));
    }

    Stream<String> faults() {
        return found.stream()
                .distinct()
                .sorted(Map.Entry.comparingByKey())
                .map(fault -> name() + ":" + fault.getKey() + ": " + fault.getValue());
    }
}
