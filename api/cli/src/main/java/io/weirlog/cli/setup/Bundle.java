package io.weirlog.cli.setup;

import com.google.common.collect.ImmutableSortedMap;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.ConfigProblem;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// All that one node needs, without the paths of its machine.
///
/// @param settings the values of its keys
/// @param files the contents in base64, by the key that names the file. The key is also the file's name
record Bundle(Map<String, String> settings, Map<String, String> files) {
    static final String FORMAT = "weirlog bundle 1";

    /// A key must be safe as a file name, and as plain text in YAML.
    private static final Pattern KEY = Pattern.compile("[a-z][\\w.$-]*");

    Bundle {
        settings = ImmutableSortedMap.copyOf(settings);
        files = ImmutableSortedMap.copyOf(files);
        settings.keySet().forEach(Bundle::checkKey);
        files.keySet().forEach(Bundle::checkKey);
        files.values().forEach(SetupJson::decode);
    }

    private static void checkKey(String key) {
        if (!KEY.matcher(key).matches()) {
            throw new IllegalArgumentException("'" + key + "' is not a key");
        }
    }

    /// Returns all keys of a node that has the files in this directory.
    SortedMap<String, String> settingsWithFilesIn(Path directory) {
        var all = new TreeMap<>(settings);
        files.keySet().forEach(key -> all.put(key, directory.resolve(key).toString()));
        return all;
    }

    /// Returns the configuration as a node would read it.
    ///
    /// @throws IllegalArgumentException if a node would refuse it
    NodeConfig config() {
        var flags = settingsWithFilesIn(Path.of("/")).entrySet().stream()
                .map(one -> new ConfigSources.Flag(one.getKey(), one.getValue(), "of cluster init"))
                .toList();
        return switch (NodeConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Map.of()))) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid(var problems) ->
                throw new IllegalArgumentException(
                        problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("; ")));
        };
    }

    /// Returns the certificates in the file of this key.
    Authorities certificates(String key) throws CommandFailed {
        return Authorities.parse(Path.of(key), SetupJson.decode(files.getOrDefault(key, "")));
    }
}
