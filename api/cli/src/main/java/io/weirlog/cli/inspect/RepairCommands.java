package io.weirlog.cli.inspect;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.server.node.repair.Loss;
import io.weirlog.server.node.repair.NodeCopy;
import io.weirlog.server.node.repair.SetAside;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The steps of the manual's repairs that move, copy or delete files. They run on the node's machine, as its user
/// or as root.
public final class RepairCommands {
    private RepairCommands() {}

    @Command(
            name = "set-aside",
            description = "Rename the metadata of a stopped controller, so that the controller can be replaced.")
    static final class SetMetadataAside extends BaseCommand {
        @Parameters(paramLabel = "DIR", description = "The node's data.dir.")
        private Path directory = Path.of("");

        @Override
        public Integer call() throws IOException {
            streams().out().println("moved to " + SetAside.move(directory.resolve("metadata")));
            return ExitCode.OK;
        }
    }

    @Command(name = "set-aside", description = "Take files of a stopped node out of use, by renaming them.")
    public static final class SetFilesAside extends BaseCommand {
        @Parameters(
                paramLabel = "PATH",
                description = "A whole data directory, its folder 'partitions', its journal,"
                        + " or the directory of one partition's log.")
        private Path path = Path.of("");

        @Override
        public Integer call() throws IOException {
            var wasEmpty = SetAside.isEmptyDataDirectory(path);
            streams().out().println("moved to " + SetAside.move(path));
            if (wasEmpty) {
                streams()
                        .report("notice: " + path + " was empty already; files that were set aside before keep"
                                + " their earlier name");
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "copy", description = "Copy files of a stopped node, or put a copy back in place.")
    public static final class Copy extends BaseCommand {
        @Parameters(index = "0", paramLabel = "FROM", description = "A data directory or a part of one.")
        private Path from = Path.of("");

        @Parameters(
                index = "1",
                paramLabel = "TO",
                description = "Where the copy goes: a path that does not exist" + " yet, or an empty directory.")
        private Path to = Path.of("");

        @Override
        public Integer call() throws IOException {
            NodeCopy.copy(from, to);
            streams().out().println("copied to " + to);
            return ExitCode.OK;
        }
    }

    @Command(name = "delete-stray", description = "Delete files that were set aside. You need not stop the node.")
    public static final class DeleteStray extends BaseCommand {
        @Parameters(paramLabel = "PATH", description = "A directory named *.stray or *.removed, or a part of one.")
        private Path path = Path.of("");

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() throws IOException, CommandFailed {
            confirmation.require(streams(), "Delete " + path + "? It may hold the last copy of records.", "deleted");
            SetAside.delete(path);
            streams().out().println("deleted " + path);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "accept-loss",
            description = "Let a stopped broker continue without records that its disk has lost.")
    public static final class AcceptLoss extends BaseCommand {
        @Parameters(
                index = "0",
                paramLabel = "ends|start|journal",
                description = "The lost part: the ends of logs, the start of one log, or the journal.")
        private Loss loss = Loss.ENDS;

        @Parameters(
                index = "1",
                paramLabel = "DIR",
                description = "The data directory. With 'start', give the directory of the log that has lost its"
                        + " start instead.")
        private Path directory = Path.of("");

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() throws IOException, CommandFailed {
            confirmation.require(streams(), "Give up the records that " + directory + " has lost?", "given up");
            streams().out().println(loss.accept(directory));
            return ExitCode.OK;
        }
    }
}
