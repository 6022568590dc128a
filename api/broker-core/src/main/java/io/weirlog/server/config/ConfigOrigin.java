package io.weirlog.server.config;

import io.weirlog.metadata.image.SettingImage;
import java.time.Instant;

/// Where a value came from; `toString` returns the text for people.
public sealed interface ConfigOrigin {
    /// @param name the flag as it was typed, such as `--port` or `-c`
    record Flag(String name) implements ConfigOrigin {
        @Override
        public String toString() {
            return "flag " + name;
        }
    }

    record Environment(String variable) implements ConfigOrigin {
        @Override
        public String toString() {
            return "environment " + variable;
        }
    }

    /// @param line counted from 1
    record File(String path, int line) implements ConfigOrigin {
        @Override
        public String toString() {
            return path + ":" + line;
        }
    }

    /// The value was set at run time, and is stored in the metadata.
    record Stored(SettingImage setting) implements ConfigOrigin {
        @Override
        public String toString() {
            return "set for " + setting.node().map(node -> "node " + node).orElse("the cluster")
                    + (setting.isTemporary()
                            ? " until "
                                    + Instant.ofEpochMilli(
                                            setting.expiryMillis().getAsLong())
                            : "");
        }
    }

    record Default() implements ConfigOrigin {
        @Override
        public String toString() {
            return "default";
        }
    }
}
