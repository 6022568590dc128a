package io.weirlog.deploy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where things are in a checkout.
public final class Repository {
    public static final Path ROOT = root();
    static final Path EXAMPLES = ROOT.resolve("api/examples");

    private Repository() {}

    private static Path root() {
        var folder = Path.of("").toAbsolutePath();
        while (folder != null && !Files.exists(folder.resolve("weirlog"))) {
            folder = folder.getParent();
        }
        if (folder == null) {
            throw new IllegalStateException("the tests run outside of a checkout");
        }
        return folder;
    }

    /// Returns the files with these endings, such as `md|xml`, at or below the places. It enters no build output.
    public static List<Path> files(List<String> places, String endings) {
        var wanted = Pattern.compile("\\.(" + endings + ")$").asPredicate();
        return places.stream()
                .flatMap(place -> below(ROOT.resolve(place).toFile()))
                .filter(file -> wanted.test(file.getName()))
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> below(File file) {
        if (file.getName().equals("target") || file.getName().equals("node_modules")) {
            return Stream.empty();
        }
        var children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(Repository::below);
    }

    /// The commands of all shell blocks of a document: lines, or several that a backslash joins.
    public static List<String> shellCommands(Path document) throws IOException {
        return shellCommands(Files.readString(document));
    }

    /// The same of one section, up to the next heading of any level.
    public static List<String> shellCommands(Path document, String heading) throws IOException {
        return shellCommands(
                Files.readString(document).split("\n" + heading + "\n", 2)[1].split("\n#+ ", 2)[0]);
    }

    /// Returns the code spans in a document's sentences and tables that consist of a program and its arguments.
    public static List<String> inlineCommands(Path document) throws IOException {
        return Pattern.compile("`([^`]+)`")
                .matcher(Files.readString(document).replaceAll("(?s)```.*?```", ""))
                .results()
                .map(span -> span.group(1).replaceAll("\\s+", " "))
                .filter(span -> span.matches("(?!-)[\\w./-]+ .+"))
                .toList();
    }

    private static List<String> shellCommands(String text) {
        List<String> commands = new ArrayList<>();
        var inBlock = false;
        for (var line : text.replaceAll("\\\\\n *", "").lines().toList()) {
            if (line.startsWith("```")) {
                inBlock = line.equals("```sh");
            } else if (inBlock && !line.isBlank()) {
                commands.add(line);
            }
        }
        return commands;
    }
}
