package io.weirlog.cli.node;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.OpenAddresses;
import io.weirlog.server.node.directory.NodeDirectory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "server", description = "Run a node of a cluster until the process is stopped.")
public final class ServerCommand extends NodeCommand {
    /// The image sets this variable. It lacks the prefix of the keys, because older releases refuse those that they do
    /// not know, and tools copy a container's variables to its replacement.
    private static final String IN_IMAGE = "IN_WEIRLOG_IMAGE";

    @Override
    public Integer call() throws NodeStartException, CommandFailed {
        // Nobody could reach a node on a container's loopback.
        Map<String, String> defaults =
                System.getenv(IN_IMAGE) == null ? Map.of() : Map.of(NodeKeys.CLIENT_HOST.name(), OpenAddresses.ALL);
        var result = options.load(defaults, List.of());
        if (result instanceof ConfigResult.Valid(var config, var _)) {
            var problem = OpenAddresses.problemOfOlderData(config);
            if (problem.isPresent() && NodeDirectory.isOfOlderRelease(config.dataDir())) {
                return refused(new ConfigResult.Invalid(List.of(problem.get())));
            }
        }
        return run(result);
    }

    /// Returns this command with the configuration keys at the end of its help.
    public static CommandLine withConfigKeys() {
        var server = new CommandLine(new ServerCommand());
        server.getCommandSpec()
                .usageMessage()
                .footerHeading("%nConfiguration keys (data.dir is WEIRLOG_DATA_DIR in the environment):%n")
                .footer(Stream.concat(
                                ConfigKeys.ALL.stream().map(ServerCommand::describe),
                                Stream.of(
                                        "  " + ConfigKeys.TOPIC_DEFAULTS_PREFIX
                                                + "CONFIG%n      The default of a topic config for new topics, such as "
                                                + ConfigKeys.TOPIC_DEFAULTS_PREFIX
                                                + "retention.ms.",
                                        "  " + ConfigKeys.OIDC_PROVIDERS_PREFIX
                                                + "NAME.KEY%n      The key auth.oidc.KEY of a further OpenID provider. Its users and roles get the prefix 'NAME:' by default."))
                        .toArray(String[]::new));
        return server;
    }

    private static String describe(ConfigKey<?> key) {
        var byDefault = key.defaultText().map(text -> ", default " + text).orElse("");
        return "  " + key.name() + byDefault + "%n      " + key.doc() + " It is "
                + key.type().range() + ".";
    }
}
