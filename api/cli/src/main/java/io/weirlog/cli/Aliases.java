package io.weirlog.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/// Rewrites the spellings of `rpk`, `kcat` and Kafka's tools before a command line is parsed, so that the help shows
/// one name for each thing. A valid command line keeps its meaning.
final class Aliases {
    /// These options may precede the command. Each takes a value.
    private static final Set<String> COMMON = Set.of(
            "--connection",
            "-b",
            "--bootstrap-server",
            "-o",
            "--output",
            "--tls-ca",
            "--tls-certificate",
            "--tls-key",
            "--login",
            "--login-password-file",
            "--token",
            "--token-file");

    /// The commands with aliases, and the options by which other tools name their parameter.
    private static final Map<String, Set<String>> SUBJECTS = Map.of(
            "topic", Set.of("-t", "--topic"),
            "produce", Set.of("-t", "--topic"),
            "consume", Set.of("-t", "--topic"),
            "group", Set.of("-g", "--group"));

    /// An alias applies where a command has the option on the right, and lacks the one on the left.
    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry("--brokers", "--bootstrap-server"),
            Map.entry("--broker-list", "--bootstrap-server"),
            Map.entry("--from-beginning", "--from=earliest"),
            Map.entry("--offset", "--from"),
            Map.entry("--max-messages", "--max-records"),
            Map.entry("--num", "--max-records"),
            Map.entry("-c", "--max-records"),
            Map.entry("-e", "--timeout=0s"),
            Map.entry("-G", "--group"),
            Map.entry("--isolation-level", "--isolation"),
            Map.entry("-t", "--topic"),
            Map.entry("-p", "--partition"),
            Map.entry("-k", "--key"),
            Map.entry("-K", "--key-separator"),
            Map.entry("-z", "--compression"),
            Map.entry("--replicas", "--replication-factor"),
            Map.entry("--to-earliest", "--to=earliest"),
            Map.entry("--to-latest", "--to=latest"));

    private Aliases() {}

    /// Moves the command before the options, and turns `topic consume` into `consume`.
    static List<String> commandFirst(List<String> arguments) {
        var words = new ArrayList<>(arguments);
        hoistCommand(words, 0);
        if (words.size() > 1 && words.getFirst().equals("topic")) {
            hoistCommand(words, 1);
            if (Set.of("produce", "consume").contains(words.get(1))) {
                words.removeFirst();
            }
        }
        return words;
    }

    /// @param arguments the result of [#commandFirst]
    static List<String> resolve(CommandSpec root, List<String> arguments) {
        var words = new ArrayList<>(arguments);
        var command = root;
        int depth = 0;
        for (; !command.subcommands().isEmpty(); depth++) {
            hoistCommand(words, depth);
            var next = depth < words.size() ? command.subcommands().get(words.get(depth)) : null;
            if (next == null) {
                return words;
            }
            command = next.getCommandSpec();
        }
        var subject = SUBJECTS.get(words.getFirst());
        if (subject != null) {
            resolveOptions(command, subject, words.subList(depth, words.size()));
        }
        return words;
    }

    private static void hoistCommand(List<String> words, int position) {
        int at = position;
        while (at < words.size()
                && (COMMON.contains(name(words.get(at))) || words.get(at).equals("--verbose"))) {
            at += COMMON.contains(words.get(at)) ? 2 : 1;
        }
        if (at < words.size() && !words.get(at).startsWith("-")) {
            words.add(position, words.remove(at));
        }
    }

    private static void resolveOptions(CommandSpec command, Set<String> subject, List<String> words) {
        var own = command.optionsMap();
        for (int at = 0; at < words.size() && !words.get(at).equals("--"); at++) {
            var name = name(words.get(at));
            var attached = words.get(at).substring(name.length());
            var alias = OPTIONS.getOrDefault(name, name);
            if (!own.containsKey(name) && own.containsKey(name(alias))) {
                words.set(at, alias + attached);
            } else if (!own.containsKey(name) && subject.contains(name)) {
                // Leave the option if its value begins with a dash, which alone would be parsed as an option.
                if (attached.matches("=[^-@].*")) {
                    words.set(at, attached.substring(1));
                } else if (attached.isEmpty()
                        && at + 1 < words.size()
                        && !words.get(at + 1).startsWith("-")) {
                    words.remove(at);
                }
            }
            var option = own.get(words.get(at));
            at += option == null ? 0 : option.arity().min();
        }
    }

    private static String name(String word) {
        return word.split("=", 2)[0];
    }
}
