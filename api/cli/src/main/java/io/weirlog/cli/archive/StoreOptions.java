package io.weirlog.cli.archive;

import io.weirlog.cli.support.ConfigOptions;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.ConfigProblem;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources.Flag;
import io.weirlog.server.config.NodeConfigLoader;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of a command that opens a store without a cluster. It reads the same keys as a broker.
public final class StoreOptions extends ConfigOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Option(
            names = "--archive",
            paramLabel = "URL",
            description = "A directory, or s3://BUCKET[/FOLDER]; default archive.url of the configuration.")
    private Optional<String> url = Optional.empty();

    public boolean hasUrl() {
        return url.isPresent();
    }

    public StoreLocation location() {
        var flags = url.map(given -> new Flag(ArchiveKeys.ARCHIVE_URL.name(), given, "--archive")).stream()
                .toList();
        return switch (NodeConfigLoader.loadArchive(sources(Map.of(), flags))) {
            case ConfigResult.Valid(var config, var _) ->
                config.archive()
                        .orElseThrow(() -> usageError("no store is configured: give --archive, or set archive.url"))
                        .location();
            case ConfigResult.Invalid(var problems) ->
                throw usageError(problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("; ")));
        };
    }

    public ObjectStore open() throws StoreException {
        return location().open();
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
