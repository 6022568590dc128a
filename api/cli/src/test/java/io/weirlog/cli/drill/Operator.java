package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.fixture.PageCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// Runs the commands that a [Drill] declares, as the manual spells them. It confirms each question. They run
/// in this process, unless they belong on a node's machine and the drill has [one][#workOn].
public final class Operator {
    private static final CommandSpec COMMANDS = Console.commands();
    private static final String CONNECTION = "--connection";
    private static final String SUDO = "sudo weirlog ";

    private final Path folder;
    private final Supplier<List<String>> connection;
    private final List<Section> sections = new ArrayList<>();
    private final Map<String, String> linesByFirstWords = new TreeMap<>();
    private final Set<String> done = new TreeSet<>();
    private final Queue<PageCommand> blocks = new ArrayDeque<>();
    private final List<Map.Entry<String, String>> namesOnPages = new ArrayList<>();
    private final List<String> varying = new ArrayList<>();

    private Optional<Machine> machine = Optional.empty();

    /// A shell on a node's machine.
    @FunctionalInterface
    public interface Machine {
        Console run(String input, String line);
    }

    /// @param folder holds the files of `<` and `>`
    /// @param connection gives the options for each command that asks the cluster and names no connection itself
    Operator(Path folder, Supplier<List<String>> connection, Drill... drills) throws IOException {
        this.folder = folder;
        this.connection = connection;
        for (var drill : drills) {
            var section = Section.at(drill.of());
            sections.add(section);
            if (drill.withOutput()) {
                blocks.addAll(section.blocks());
            }
            for (var words : drill.runs()) {
                var command = section.command(words);
                var line = (section.hasSudo(command) ? SUDO : "weirlog ") + command;
                assertEquals(line, linesByFirstWords.computeIfAbsent(words, _ -> line), "give more words");
            }
        }
    }

    /// Chooses the machine for the later commands that have `sudo`, or that work only on files.
    public void workOn(Machine chosen) {
        machine = Optional.of(chosen);
    }

    /// Runs a declared command, which must succeed, and returns all that it printed.
    ///
    /// @param replacements pairs of a word of the page's command and the value in its place
    public String run(String firstWords, Object... replacements) throws IOException {
        var result = attempt(firstWords, replacements).succeeded();
        return result.out() + result.err();
    }

    /// As [#run], for a command that may fail.
    public Console attempt(String firstWords, Object... replacements) throws IOException {
        var line = Objects.requireNonNull(linesByFirstWords.get(firstWords), "no @Drill declares " + firstWords);
        done.add(firstWords);
        return type(line, replacements);
    }

    /// Declares the name that the pages' output has for a value of this run, such as a temporary folder. Earlier
    /// declarations apply first.
    public Operator showing(Object value, String onPages) {
        namesOnPages.add(Map.entry(value.toString(), onPages));
        return this;
    }

    /// Declares a regular expression for output that differs between runs, such as a count of the load's records.
    public Operator varying(String expression) {
        varying.add(expression);
        return this;
    }

    /// Runs the next block of the sections [Drill#withOutput] once. It must succeed, and print what the page shows.
    public String step(String firstWords, Object... replacements) throws IOException {
        var block = nextBlock(firstWords);
        var result = type(block.text(), replacements).succeeded();
        block.assertPrinted(asOnPages(result), varying.toArray(String[]::new));
        return result.out() + result.err();
    }

    /// Repeats the next block until it prints what the page shows, with any exit code.
    ///
    /// @param sign a part of that output, by which a run that rewrites the page recognises it
    public String awaitStep(String firstWords, String sign, Object... replacements) throws IOException {
        var result = awaitBlock(firstWords, sign, replacements);
        return result.out() + result.err();
    }

    /// As [#awaitStep], for a command that must also succeed.
    public void awaitSuccessfulStep(String firstWords, String sign) throws IOException {
        awaitBlock(firstWords, sign).succeeded();
    }

    private Console awaitBlock(String firstWords, String sign, Object... replacements) throws IOException {
        var block = nextBlock(firstWords);
        var masks = varying.toArray(String[]::new);
        var results = new ArrayList<Console>();
        await(() -> "'" + sign + "' in " + block.difference(asOnPages(results.getLast())), () -> {
            results.add(type(block.text(), replacements));
            var printed = asOnPages(results.getLast());
            return printed.contains(sign) && (PageCommand.IS_REWRITING || block.hasPrinted(printed, masks));
        });
        block.assertPrinted(asOnPages(results.getLast()), masks);
        return results.getLast();
    }

    private PageCommand nextBlock(String firstWords) {
        var block = blocks.remove();
        assertTrue(withoutProgram(block).startsWith(firstWords), () -> "the next command is " + block.text());
        return block;
    }

    private static String withoutProgram(PageCommand block) {
        assertTrue(
                block.text().matches(Section.PROGRAM + ".+"), () -> "a block must have one command: " + block.text());
        return block.text().replaceFirst(Section.PROGRAM, "");
    }

    private String asOnPages(Console result) {
        var printed = result.out() + result.err();
        for (var name : namesOnPages) {
            printed = printed.replace(name.getKey(), name.getValue());
        }
        return printed;
    }

    private Console type(String line, Object... replacements) throws IOException {
        var onPage = List.of(line.replaceFirst(Section.PROGRAM, "").split(" "));
        var words = new ArrayList<>(onPage);
        for (int i = 0; i < replacements.length; i += 2) {
            int at = onPage.indexOf(replacements[i].toString());
            assertTrue(at >= 0, line + " lacks " + replacements[i]);
            words.set(at, replacements[i + 1].toString());
        }
        if (machine.isPresent() && (line.startsWith("sudo ") || !asksCluster(words))) {
            return logged(words, machine.get().run("yes\n", SUDO + String.join(" ", words)));
        }
        var from = takeRedirection(words, "<");
        var to = takeRedirection(words, ">");
        var result = execute(from.isPresent() ? Files.readString(from.get()) : "yes\n", words);
        if (to.isPresent()) {
            Files.writeString(to.get(), result.out());
            return new Console(result.code(), "", result.err());
        }
        return result;
    }

    /// Repeats a declared command until it succeeds. The quorum refuses changes while a controller starts or lags.
    public void awaitSuccess(String firstWords, Object... replacements) throws IOException {
        await(firstWords + " succeeds", () -> attempt(firstWords, replacements).code() == 0);
    }

    /// Repeats a declared command until it prints the text, and returns that output.
    public String awaitOutput(String firstWords, String text, Object... replacements) throws IOException {
        var outputs = new ArrayList<Console>();
        await(() -> "'" + text + "' in " + outputs.getLast(), () -> {
            outputs.add(attempt(firstWords, replacements));
            return outputs.getLast().out().contains(text);
        });
        return outputs.getLast().out();
    }

    /// Runs a command that is not from the page, and answers no question.
    public Console improvise(String line) {
        return execute("", List.of(line.split(" ")));
    }

    /// Returns the name of a file for a step by hand, if the sections still name that file.
    public String named(String file) {
        assertTrue(sections.stream().anyMatch(section -> section.text().contains("`" + file + "`")), file);
        return file;
    }

    public void assertAllRan() {
        assertEquals(linesByFirstWords.keySet(), done, "the declared commands");
        assertEquals(List.of(), blocks.stream().map(PageCommand::text).toList(), "the blocks that have not run");
    }

    private Optional<Path> takeRedirection(List<String> words, String sign) {
        int at = words.indexOf(sign);
        if (at < 0) {
            return Optional.empty();
        }
        words.remove(at);
        return Optional.of(folder.resolve(words.remove(at)));
    }

    private static boolean asksCluster(List<String> words) {
        var command = COMMANDS;
        for (var word : words) {
            var subcommand = command.subcommands().get(word);
            command = subcommand == null ? command : subcommand.getCommandSpec();
        }
        return command.findOption(CONNECTION) != null;
    }

    private Console execute(String input, List<String> words) {
        var arguments = new ArrayList<>(words);
        if (asksCluster(words) && !words.contains(CONNECTION)) {
            arguments.addAll(connection.get());
        }
        return logged(words, Console.runWithInput(input, arguments.toArray(String[]::new)));
    }

    private static Console logged(List<String> words, Console result) {
        System.out.println("$ weirlog " + String.join(" ", words));
        (result.err() + result.out()).lines().limit(20).forEach(System.out::println);
        return result;
    }
}
