package io.weirlog.cli.inspect;

import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.MetadataFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The source of metadata: the files of a controller, or a running cluster.
final class MetadataSource {
    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = {MetadataCommand.DIRECTORY, "Default: query a running cluster."})
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "INDEX",
            description = "Replay the log in DIR up to this entry; the default is the last entry that is known to be"
                    + " committed.")
    private Optional<Long> at = Optional.empty();

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption();

    Optional<Path> directory() {
        return directory;
    }

    BootstrapOption cluster() throws CommandFailed {
        if (at.isPresent()) {
            throw new CommandFailed("--at needs DIR: a running cluster returns only its current metadata");
        }
        return bootstrap;
    }

    MetadataFiles.Known read() throws IOException, MetadataFilesException, CommandFailed {
        if (directory.isPresent()) {
            return MetadataFiles.open(directory.get())
                    .replay(at.map(index -> OptionalLong.of(index)).orElse(OptionalLong.empty()));
        }
        try (var client = cluster().client()) {
            return MetadataFiles.exported(client.controllers().export());
        }
    }
}
