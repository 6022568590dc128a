package io.weirlog.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.support.Streams;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubcommandsTest {
    @Test
    void eachEntryHasTheNameOfItsCommand() {
        var built = Main.commandLine(Streams.ofProcess()).getSubcommands().keySet();
        assertEquals(List.copyOf(built), names(Subcommands.ALL));
    }

    @Test
    void aRunBuildsOnlyTheCommandThatItNames() {
        assertEquals(List.of("topic"), names(Subcommands.neededFor("topic", "create", "group")));
    }

    @Test
    void aSubcommandThatIsBuiltAloneHasTheSameOptionsAndHelp() {
        var streams = Streams.of(
                InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
        Main.commandLine(streams)
                .getSubcommands()
                .forEach((name, parent) -> parent.getSubcommands().forEach((word, whole) -> {
                    var narrowed = Main.commandLine(streams, Subcommands.toRun(List.of(name, word)))
                            .getSubcommands()
                            .get(name);
                    assertEquals(
                            Set.of(word),
                            requireNonNull(narrowed).getSubcommands().keySet());
                    assertEquals(
                            parent.getCommandSpec().optionsMap().keySet(),
                            narrowed.getCommandSpec().optionsMap().keySet());
                    assertEquals(
                            whole.getUsageMessage(),
                            requireNonNull(narrowed.getSubcommands().get(word)).getUsageMessage());
                }));
    }

    @Test
    void helpSuggestionsAndCompletionGetAllCommands() {
        assertEquals(Subcommands.ALL, Subcommands.neededFor());
        assertEquals(Subcommands.ALL, Subcommands.neededFor("--help"));
        assertEquals(Subcommands.ALL, Subcommands.neededFor("topik", "list"));
        assertEquals(Subcommands.ALL, Subcommands.neededFor("completion", "bash"));
    }

    private static List<String> names(List<Subcommands.Entry> entries) {
        return entries.stream().map(Subcommands.Entry::name).toList();
    }
}
