package io.weirlog.cli.support;

import io.weirlog.client.GroupListing;
import io.weirlog.client.QueueListing;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.Spelling;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Suggests a correction for a misspelled command, option or name. It never suggests anything destructive, because
/// users tend to follow suggestions unchecked.
final class Suggestions {
    /// A command that is not listed counts as destructive, unless it only groups others or belongs to `explain`.
    private static final Set<String> HARMLESS_COMMANDS = Set.of(
            "list",
            "describe",
            "get",
            "show",
            "info",
            "health",
            "explain",
            "whoami",
            "dump",
            "stats",
            "verify",
            "hash",
            "create",
            "produce",
            "consume",
            "put",
            "quickstart",
            "dev",
            "server",
            "probe",
            "help",
            "completion");

    private static final Pattern DESTRUCTIVE_OPTION =
            Pattern.compile("yes|all|unclean|cancel|finish|renew|(force|delete|remove).*");

    private Suggestions() {}

    /// @param word the first argument that `command` did not accept
    static Optional<String> forArgument(CommandSpec command, String word) {
        if (!word.startsWith("-")) {
            return Spelling.nearest(word, command.subcommands().keySet())
                    .map(command.subcommands()::get)
                    .filter(meant -> isHarmless(meant.getCommandSpec()))
                    .map(CommandLine::getCommandName);
        }
        // The dashes would make all short names look alike.
        var names = command.optionsMap().keySet().stream()
                .filter(name -> name.startsWith("--"))
                .map(name -> name.substring(2))
                .toList();
        return Spelling.nearest(word.replaceAll("^-+|=.*", ""), names)
                .filter(DESTRUCTIVE_OPTION.asMatchPredicate().negate())
                .map(name -> "--" + name);
    }

    /// Asks the cluster for a topic, group, queue or subject with a name like the unknown one.
    static Optional<String> forName(CommandSpec command, Exception failure) {
        if (!(failure instanceof WeirlogException refused
                && command.userObject() instanceof ClientCommand asking
                && isHarmless(command))) {
            return Optional.empty();
        }
        var parameter = command.positionalParameters().stream()
                .flatMap(one -> one.originalStringValues().stream())
                .findFirst()
                .orElse("");
        return switch (refused.reason()) {
            case ERROR_REASON_UNKNOWN_TOPIC ->
                nearest(
                        asking,
                        refused.metadata().getOrDefault("topic", parameter),
                        client -> client.admin().listTopics().stream().map(TopicListing::name));
            case ERROR_REASON_UNKNOWN_GROUP ->
                nearest(
                        asking,
                        parameter,
                        client -> client.groups().list().groups().stream().map(GroupListing::group));
            case ERROR_REASON_UNKNOWN_QUEUE ->
                nearest(
                        asking,
                        parameter,
                        client -> client.queues().list().queues().stream().map(QueueListing::queue));
            case ERROR_REASON_UNKNOWN_SCHEMA ->
                command.qualifiedName().startsWith("weirlog schema ") && !parameter.isEmpty()
                        ? nearest(asking, parameter, client -> client.schemas().subjects("", false).stream())
                        : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<String> nearest(
            ClientCommand command, String name, Function<WeirlogClient, Stream<String>> names) {
        try (var client = command.bootstrap.client()) {
            return Spelling.nearest(name, names.apply(client).toList()).filter(meant -> !meant.equals(name));
        } catch (WeirlogException | ParameterException unlisted) {
            return Optional.empty(); // The first failure is the one to report.
        }
    }

    private static boolean isHarmless(CommandSpec command) {
        return !command.subcommands().isEmpty()
                || HARMLESS_COMMANDS.contains(command.name())
                || command.qualifiedName().startsWith("weirlog explain ");
    }
}
