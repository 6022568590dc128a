package io.weirlog.deploy.chaos.judge;

import java.util.Locale;

/// The kinds of calls whose outages are reported apart.
public enum Activity {
    WRITES,
    READS,
    TRANSACTIONS,
    JOBS,
    LOOKUPS;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
