package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;

/// Variants of [NodeConfig#embedded], which pass the loader's checks like a user's configuration.
public final class EmbeddedConfigs {
    private EmbeddedConfigs() {}

    public static NodeConfig with(Path dataDir, ConfigKey<?> key, Object value) {
        var sources = ConfigSources.NONE
                .withFlag(NodeKeys.DATA_DIR, dataDir.toString())
                .withFlag(NodeKeys.CLIENT_HOST, "127.0.0.1")
                .withFlag(NodeKeys.CLIENT_PORT, "0")
                .withFlag(NodeKeys.INTERNAL_PORT, "0")
                .withFlag(NodeKeys.RAFT_PORT, "0")
                .withFlag(NodeKeys.HTTP_PORT, "off")
                .withFlag(key, value.toString());
        var result = NodeConfigLoader.load(sources);
        return assertInstanceOf(ConfigResult.Valid.class, result, result::toString)
                .config();
    }
}
