package io.weirlog.cli.support;

import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.ConfigSources.Flag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options that lead to a node's configuration.
public abstract class ConfigOptions {
    private static final Path FILE_BY_DEFAULT = Path.of("weirlog.yaml");

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:WEIRLOG_CONFIG}",
            description = "The configuration file; default WEIRLOG_CONFIG, or weirlog.yaml if it exists.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = {"-c", "--set"},
            paramLabel = "KEY=VALUE",
            description = "Set a configuration key. The value overrides WEIRLOG_... variables and the configuration"
                    + " file. May be repeated.")
    private List<String> settings = new ArrayList<>();

    /// Collects the sources of the configuration.
    ///
    /// @param commandDefaults the command's defaults, which every other source overrides
    /// @param ownFlags the command's own flags for keys; they win over `-c`
    protected final ConfigSources sources(Map<String, String> commandDefaults, List<Flag> ownFlags) {
        var flags = new ArrayList<Flag>();
        for (var setting : settings) {
            var equals = setting.indexOf('=');
            flags.add(
                    equals < 0
                            ? new Flag(setting, "", "-c " + setting)
                            : new Flag(setting.substring(0, equals), setting.substring(equals + 1), "-c"));
        }
        flags.addAll(ownFlags);
        var existing = file.or(() -> Optional.of(FILE_BY_DEFAULT).filter(Files::exists));
        return new ConfigSources(existing, System.getenv(), flags, commandDefaults);
    }
}
