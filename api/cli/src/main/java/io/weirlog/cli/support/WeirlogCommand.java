package io.weirlog.cli.support;

import io.weirlog.server.BuildInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The root command. It holds the process's streams and the options that all commands have.
@Command(
        name = "weirlog",
        description = "A replicated, partitioned, persistent log.",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        versionProvider = WeirlogCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed", "2:invalid usage"})
public final class WeirlogCommand {
    private final Streams streams;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Print the stack trace of an error.")
    private boolean verbose;

    public WeirlogCommand(Streams streams) {
        this.streams = streams;
    }

    Streams streams() {
        return streams;
    }

    boolean verbose() {
        return verbose;
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"weirlog " + BuildInfo.VERSION};
        }
    }
}
