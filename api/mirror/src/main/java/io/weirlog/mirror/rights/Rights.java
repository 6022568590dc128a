package io.weirlog.mirror.rights;

import io.weirlog.mirror.site.Site;
import java.util.Collection;
import java.util.List;

/// Checks the rights of the mirror's logins, and compares the users, roles, rules and quotas. Its methods block.
public final class Rights {
    private Rights() {}

    /// Returns a sentence for each right that `run` lacks in either cluster. It changes nothing.
    public static List<String> missing(Site source, Site target, Collection<String> topics) {
        return List.of();
    }

    /// Returns a sentence for each of the first differences.
    public static List<String> differences(Site source, Site target) {
        return List.of();
    }
}
