package io.weirlog.cli.node;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.TemporaryDirectory;
import io.weirlog.server.NodeStartException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "quickstart",
        description = "Check the installation: write a file to a single-node cluster, read it back and compare.")
public final class QuickstartCommand extends BaseCommand {
    private static final String TEXT_BY_DEFAULT = "quickstart.txt";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The file whose lines become the records, or - for standard input. Default: a text about"
                    + " Weirlog.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The node's data directory. Default: a temporary directory, removed at the end.")
    private Optional<Path> dataDir = Optional.empty();

    @Option(names = "--topic", paramLabel = "NAME", description = "The topic to write to; default quickstart.")
    private String topic = "quickstart";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "How many partitions the topic has; default 3.")
    private Optional<Integer> partitions = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandFailed, NodeStartException {
        try (var scratch = new TemporaryDirectory()) {
            var input = input(scratch.path().resolve("input"));
            var plan = new Quickstart.Plan(
                    input, dataDir.orElse(scratch.path().resolve("data")), dataDir.isEmpty(), topic, partitions);
            if (Boolean.getBoolean(Training.PROPERTY)) {
                train(plan.dataDir().resolveSibling("training"));
            }
            return new Quickstart(streams(), plan).run() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /// The launcher trains in idle time, so requests may time out on a busy machine. A codec's native library may also
    /// fail to load. A partly trained cache is better than none.
    private void train(Path folder) {
        try {
            new Training(folder).run();
            streams().out().println("training: complete");
        } catch (IOException | CommandFailed | NodeStartException | RuntimeException | LinkageError e) {
            streams().report("the training ended early: " + ErrorLines.describe(e));
        }
    }

    private QuickstartInput input(Path spool) throws IOException {
        if (file.isPresent() && !file.get().equals(Path.of("-"))) {
            // Open the file first, so that a wrong name fails immediately.
            Files.newInputStream(file.get()).close();
            return QuickstartInput.ofFile(file.get());
        }
        try (var stream = file.isPresent() ? streams().in() : textByDefault()) {
            return QuickstartInput.ofStream(stream, spool);
        }
    }

    private static InputStream textByDefault() throws IOException {
        var text = QuickstartCommand.class.getResourceAsStream(TEXT_BY_DEFAULT);
        if (text == null) {
            throw new IOException(
                    "the text " + TEXT_BY_DEFAULT + " is missing in this build; name another with --file");
        }
        return text;
    }
}
