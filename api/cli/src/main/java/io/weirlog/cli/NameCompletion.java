package io.weirlog.cli;

import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.GroupListing;
import io.weirlog.client.QueueListing;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Prints the names of topics, groups or queues that can end a command line, from the cluster that the line names.
final class NameCompletion {
    /// The script's first argument. The second is the line up to the cursor.
    static final String CALL = "--complete-name";

    /// It quotes each name, and never gives one to `compgen`, which would expand it.
    static final String SCRIPT = """

            _complete_weirlog_names() {
              local name
              _complete_weirlog "$@"
              [ "${#COMPREPLY[@]}" -eq 0 ] || return 0
              while IFS= read -r name; do
                COMPREPLY+=("$(printf %q "$name")")
              done < <(weirlog --complete-name "${COMP_LINE:0:$COMP_POINT}" </dev/null 2>/dev/null)
            }
            complete -F _complete_weirlog_names -o default weirlog
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String CURSOR = "\0";
    private static final Set<String> KINDS = Set.of("topic", "group", "queue");

    private NameCompletion() {}

    static void print(Streams streams, String line) {
        var words = new ArrayList<>(List.of(line.stripLeading().split("\\s+|(?<=--[a-z-]{1,20})=", -1)));
        var start = words.removeLast();
        // Inside the user's quotes, the script's quoting would mean something else.
        if (words.size() < 2 || line.matches("(?s).*['\"`\\\\].*") || start.matches("-.*|.*[:=].*")) {
            return;
        }
        words.add(CURSOR);
        var arguments = Aliases.commandFirst(words.subList(1, words.size())).toArray(String[]::new);
        var parser = Main.commandLine(streams, Subcommands.neededFor(arguments)).setExpandAtFiles(false);
        collectErrors(parser.getCommandSpec());
        var resolved =
                Aliases.resolve(parser.getCommandSpec(), List.of(arguments)).toArray(String[]::new);
        var command = parser.parseArgs(resolved).asCommandLineList().getLast().getCommandSpec();
        var kind = command.args().stream()
                .filter(argument -> argument.originalStringValues().contains(CURSOR))
                .map(argument -> kind(command, argument))
                .filter(KINDS::contains)
                .findFirst();
        try {
            kind.flatMap(one -> ErrorLines.connectionOf(command).map(cluster -> names(cluster, one)))
                    .orElse(Stream.empty())
                    .filter(name ->
                            name.startsWith(start) && ErrorLines.oneLine(name).equals(name))
                    .forEach(streams.out()::println);
        } catch (WeirlogException | ParameterException | IllegalArgumentException _) {
            // A message would garble the line that the user is typing.
        }
    }

    /// The line is incomplete, so it may lack required arguments.
    private static void collectErrors(CommandSpec command) {
        command.parser().collectErrors(true);
        command.subcommands().values().forEach(one -> collectErrors(one.getCommandSpec()));
    }

    private static String kind(CommandSpec command, ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return option.longestName().replaceFirst(".*-", "");
        }
        if (argument.paramLabel().equals("NAME") && !command.name().equals("create")) {
            return KINDS.contains(command.name())
                    ? command.name()
                    : command.parent().name();
        }
        return argument.paramLabel().equals("TOPIC") ? "topic" : "";
    }

    private static Stream<String> names(BootstrapOption cluster, String kind) {
        try (var client = cluster.client(TIMEOUT)) {
            return switch (kind) {
                case "group" -> client.groups().list().groups().stream().map(GroupListing::group);
                case "queue" -> client.queues().list().queues().stream().map(QueueListing::queue);
                default -> client.admin().listTopics().stream().map(TopicListing::name);
            };
        }
    }
}
