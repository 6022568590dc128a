package io.weirlog.deploy.chaos.judge;

import java.util.Locale;

/// The kinds of calls whose outages are reported apart.
public enum Activity {
    WRITES,
    READS,
    /// The reads of groups, which also wait for rebalances.
    GROUPS,
    /// The reads of old records, most of which only the store has.
    ARCHIVE,
    TRANSACTIONS,
    JOBS,
    /// Registrations, and the writes that need their ids.
    SCHEMAS,
    LOOKUPS;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
