package io.weirlog.cli.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.PageCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A part of a page of the manual, from a heading to the next one of any level. The part below the page's title has an
/// empty anchor.
///
/// @param link such as `runbooks/damaged-log.md#no-good-copy`
public record Section(String link, String text) {
    /// Tests run in their module's folder, which is `deploy` or `api/cli`.
    public static final Path DOCS = Path.of(Files.isDirectory(Path.of("../docs")) ? "../docs" : "../../docs");
    /// The words before the name of a command.
    public static final String PROGRAM = "(?:sudo (?:-u weirlog )?)?weirlog ";

    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?<=`|^ {0,8})" + PROGRAM + "((?<=`" + PROGRAM + ")[^`]+|.+)");
    private static final Pattern OUTPUT = Pattern.compile("(?ms)^( *)```text\n.*?^\\1```$");

    public static List<Section> allOf(String page) throws IOException {
        return Pattern.compile("(?m)^##+ ")
                .splitAsStream(Files.readString(DOCS.resolve(page)))
                .map(text -> new Section(page + "#" + anchor(text), text))
                .toList();
    }

    private static String anchor(String text) {
        return text.startsWith("# ") ? "" : PageCommand.anchor(text.substring(0, text.indexOf('\n')));
    }

    public static Section at(String link) throws IOException {
        return allOf(link.substring(0, link.indexOf('#'))).stream()
                .filter(section -> section.link.equals(link))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the manual has no section " + link));
    }

    public List<PageCommand> blocks() throws IOException {
        var parts = link.split("#", 2);
        return PageCommand.allOf(DOCS.resolve(parts[0])).stream()
                .filter(block -> block.section().equals(parts[1]))
                .toList();
    }

    /// Returns the commands in code blocks and in the prose, without their [#PROGRAM]. Output does not count.
    public List<String> commands() {
        return COMMAND.matcher(OUTPUT.matcher(text).replaceAll("").replace("\\\n", " "))
                .results()
                .map(found -> found.group(1).replaceAll("\\s+", " "))
                .distinct()
                .toList();
    }

    /// Returns whether the section has `sudo` before this one of its [#commands].
    boolean hasSudo(String command) {
        return text.replaceAll("\\s+", " ").contains("sudo weirlog " + command);
    }

    /// Returns the command that consists of these words, or else the only one that begins with them.
    public String command(String words) {
        if (commands().contains(words)) {
            return words;
        }
        var found =
                commands().stream().filter(line -> line.startsWith(words + " ")).toList();
        assertEquals(1, found.size(), () -> "commands of " + link + " that begin with '" + words + "': " + found);
        return found.getFirst();
    }
}
