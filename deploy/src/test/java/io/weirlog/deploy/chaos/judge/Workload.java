package io.weirlog.deploy.chaos.judge;

import java.nio.file.Path;
import java.util.Locale;

/// Each workload has its own topics, history and rules.
public enum Workload {
    STREAM,
    ARCHIVE,
    TRANSFERS,
    TABLE,
    QUEUE,
    SHARES,
    SCHEMAS,
    /// A topic without any config.
    DEFAULTS,
    RETENTION;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Path historyIn(Path folder) {
        return folder.resolve(label() + ".jsonl");
    }
}
