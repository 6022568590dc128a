package io.weirlog.server.metrics;

import java.util.Locale;

/// The stages of an append at its leader; see [AppendTimes].
enum AppendStage {
    QUEUE,
    APPEND,
    REPLICATE,
    RESPOND;

    String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
