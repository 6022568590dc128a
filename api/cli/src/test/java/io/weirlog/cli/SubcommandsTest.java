package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.support.Streams;
import java.util.List;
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
