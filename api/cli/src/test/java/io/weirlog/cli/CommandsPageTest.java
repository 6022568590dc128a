package io.weirlog.cli;

import static io.weirlog.fixture.GeneratedPage.cell;
import static io.weirlog.fixture.GeneratedPage.paragraph;

import io.weirlog.cli.support.Streams;
import io.weirlog.fixture.GeneratedPage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/// `docs/reference/commands.md` has the help of every command. `-Dweirlog.pages.rewrite=true` writes it anew.
class CommandsPageTest {
    /// The page lists the options of these classes once, under this heading.
    private record Shared(String heading, Set<String> classes) {
        boolean has(ArgSpec argument) {
            return argument.userObject() instanceof Field field
                    && classes.contains(field.getDeclaringClass().getSimpleName());
        }
    }

    private static final Shared GENERAL =
            new Shared("Options of all commands", Set.of("AutoHelpMixin", "WeirlogCommand"));
    private static final List<Shared> SHARED = List.of(
            new Shared("Connection options", Set.of("BootstrapOption", "LoginOption")),
            new Shared("Output option", Set.of("OutputOption")));

    private final CommandSpec root = Main.commandLine(Streams.ofProcess()).getCommandSpec();
    private final StringBuilder text = new StringBuilder();

    @Test
    void itIsWhatTheHelpSays() throws IOException {
        text.append("## Commands\n");
        contents(root);
        text.append("\n## Exit codes\n");
        text.append(paragraph("These codes apply to every command that does not list its own."));
        exitCodes(root.usageMessage().exitCodeList());
        sharedOptions(GENERAL, root);
        SHARED.forEach(shared -> sharedOptions(shared, child(child(root, "topic"), "list")));
        children(root).forEach(command -> command(command, "##"));
        GeneratedPage.assertCurrent("commands.md", text.toString());
    }

    private void sharedOptions(Shared shared, CommandSpec example) {
        text.append("\n## ").append(shared.heading()).append('\n');
        arguments(arguments(example).filter(shared::has).toList());
    }

    private void command(CommandSpec command, String level) {
        text.append("\n%s %s\n".formatted(level, command.qualifiedName()));
        for (var part : String.join("\n", command.usageMessage().description()).split("%n|\n\n", -1)) {
            text.append(paragraph(part.replace("%%", "%")));
        }
        if (command.aliases().length > 0) {
            text.append(paragraph("Other names: `" + String.join("`, `", command.aliases()) + "`."));
        }
        var own = arguments(command)
                .filter(argument -> !GENERAL.has(argument) && SHARED.stream().noneMatch(one -> one.has(argument)))
                .toList();
        // A synopsis is no command for a shell, and tests parse each line of a fenced block as one.
        text.append(paragraph("`" + synopsis(command, own) + "`"));
        arguments(own);
        var shared = SHARED.stream()
                .filter(one -> arguments(command).anyMatch(one::has))
                .map(one -> "the " + link(one.heading().toLowerCase(Locale.ROOT), one.heading()))
                .collect(Collectors.joining(" and "));
        if (!shared.isEmpty()) {
            text.append(paragraph("The command " + (own.isEmpty() ? "" : "also ") + "takes " + shared + "."));
        }
        if (!command.usageMessage().exitCodeList().equals(root.usageMessage().exitCodeList())) {
            exitCodes(command.usageMessage().exitCodeList());
        }
        contents(command);
        children(command).forEach(child -> command(child, level + "#"));
    }

    private static String synopsis(CommandSpec command, List<ArgSpec> own) {
        var words = new ArrayList<>(
                List.of(command.qualifiedName(), children(command).isEmpty() ? "[OPTIONS]" : "COMMAND"));
        for (var argument : own) {
            if (argument.isPositional() || (argument.required() && argument.group() == null)) {
                var word = label(argument) + (argument.isPositional() && argument.isMultiValue() ? "..." : "");
                words.add(!argument.required() || argument.group() != null ? "[" + word + "]" : word);
            }
        }
        return String.join(" ", words);
    }

    private void contents(CommandSpec parent) {
        table(
                "Command",
                children(parent).stream()
                        .map(child -> row(
                                link("`" + child.name() + "`", child.qualifiedName()),
                                child.usageMessage().description()[0].split("(?<=\\.) ", 2)[0])));
    }

    private void exitCodes(Map<String, String> codes) {
        table("Exit code", codes.entrySet().stream().map(code -> row(code.getKey(), code.getValue())));
    }

    private void arguments(List<ArgSpec> arguments) {
        table("Argument", arguments.stream().map(argument -> {
            var names = argument instanceof OptionSpec option
                    ? Stream.of(option.names())
                            .filter(name -> !name.equals(option.longestName()))
                            .map(name -> "`" + name + "`, ")
                            .collect(Collectors.joining())
                    : "";
            return row(names + "`" + label(argument) + "`", description(argument));
        }));
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            var value = option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
            var name = option.negatable()
                    ? option.longestName().replaceFirst("^--(no-)?", "--[no-]")
                    : option.longestName();
            return name + (option.arity().max() == 0 ? "" : value);
        }
        return argument.paramLabel();
    }

    /// Most descriptions name their default. A default from the environment depends on the machine, and is left out.
    private static String description(ArgSpec argument) {
        var words = String.join(" ", argument.description());
        var declared = argument.userObject() instanceof Field field ? field.getAnnotation(Option.class) : null;
        var byDefault = declared == null || argument.defaultValue() == null ? "" : declared.defaultValue();
        var isNamed = words.toLowerCase(Locale.ROOT).contains("default");
        if (!byDefault.isEmpty() && !byDefault.contains("${") && !isNamed) {
            words += " Default: " + byDefault + ".";
        }
        return words + (argument.isOption() && argument.required() && argument.group() == null ? " Required." : "");
    }

    private void table(String heading, Stream<String> rows) {
        var lines = rows.collect(Collectors.joining());
        if (!lines.isEmpty()) {
            text.append("\n| %s | Meaning |\n|---|---|\n%s".formatted(heading, lines));
        }
    }

    private static String row(String name, String meaning) {
        return "| " + cell(name) + " | " + cell(meaning) + " |\n";
    }

    private static String link(String words, String heading) {
        return "[" + words + "](#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-') + ")";
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), command.options().stream())
                .filter(argument -> !argument.hidden());
    }

    private static CommandSpec child(CommandSpec parent, String name) {
        return children(parent).stream()
                .filter(child -> child.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// Picocli lists a command once for each of its names.
    private static List<CommandSpec> children(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .toList();
    }
}
