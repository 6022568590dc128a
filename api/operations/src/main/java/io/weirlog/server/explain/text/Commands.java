package io.weirlog.server.explain.text;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.explain.finding.PartitionName;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds shell commands, quoting any names in them safely.
public final class Commands {
    /// Words that need no quotes. A leading `=` needs them, because zsh expands it to a program's path.
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+=:,./-]*");

    private Commands() {}

    /// @param command the subcommand, which is trusted and not quoted
    /// @param names the positional arguments, quoted where needed
    static String weirlog(String command, Object... names) {
        return line(command, Arrays.asList(names), "");
    }

    /// @param names the positional arguments, quoted where needed
    /// @param options the options, already quoted for a shell
    public static String line(String command, List<?> names, String options) {
        var texts = names.stream().map(Object::toString).toList();
        var words = texts.stream().map(Commands::word).collect(Collectors.joining(" "));
        // A name that starts with a dash goes after `--`, so that it is not parsed as an option.
        var parts = texts.stream().anyMatch(text -> text.startsWith("-"))
                ? Stream.of("weirlog", command, options, "--", words)
                : Stream.of("weirlog", command, words, options);
        return parts.filter(part -> !part.isEmpty()).collect(Collectors.joining(" "));
    }

    /// Returns the command that aborts a producer's open transaction in one partition.
    static String abortIn(PartitionName partition, long producerId) {
        var topic = partition.topic();
        return "weirlog transaction abort --topic" + (topic.startsWith("-") ? "=" + quoted(topic) : " " + word(topic))
                + " --partition " + partition.partition() + " --producer-id " + producerId;
    }

    /// Quotes one argument. A leading `@` is doubled, because it would otherwise name an argument file.
    private static String word(String text) {
        return quoted(text.startsWith("@") ? "@" + text : text);
    }

    private static String quoted(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /// Returns the command that adds or removes a rule. The list is empty for a literal name that ends with `*`, which
    /// the command would read as a prefix.
    public static List<String> acl(String verb, AccessRule rule) {
        var resource = rule.resource();
        if (!resource.prefix() && !resource.isEveryName() && resource.name().endsWith("*")) {
            return List.of();
        }
        var options = option(rule, resource.name() + (resource.prefix() ? "*" : ""))
                + (rule.host().isAny() ? "" : " --host " + rule.host())
                + (rule.allow() ? "" : " --deny");
        return List.of(
                rule.isForRole()
                        ? line("acl " + verb, List.of(), "--role=" + quoted(rule.principal()) + " " + options)
                        : line("acl " + verb, List.of(rule.principal()), options));
    }

    private static String option(AccessRule rule, String name) {
        var type = rule.resource().type();
        var mayBeAlone = !name.startsWith("-") && !name.startsWith("@");
        if (mayBeAlone && type == ResourceType.TOPIC && rule.operation() == Operation.READ) {
            return "--read " + quoted(name);
        }
        if (mayBeAlone && type == ResourceType.TOPIC && rule.operation() == Operation.WRITE) {
            return "--write " + quoted(name);
        }
        if (mayBeAlone && type == ResourceType.GROUP && rule.operation() == Operation.READ) {
            return "--group " + quoted(name);
        }
        return "--operation " + quoted(word(rule.operation()) + ":" + word(type) + ":" + name);
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
