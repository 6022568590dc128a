package io.weirlog.mirror.core;

import io.weirlog.common.SafeText;
import java.util.List;
import java.util.stream.Stream;

/// What is left after the logins and rights were copied.
///
/// @param differences sentences that fail the status
/// @param ownUsers the first users with a login that was made in the standby
public record AccessReport(List<String> differences, List<String> ownUsers) {
    public static final AccessReport CLEAN = new AccessReport(List.of(), List.of());

    private static final int LENGTH_MAX = 20;

    public AccessReport {
        differences = shortened(differences.stream().map(SafeText::of).toList(), "there are %s more differences");
        ownUsers = shortened(ownUsers, "%s more");
    }

    private static List<String> shortened(List<String> all, String rest) {
        return all.size() <= LENGTH_MAX
                ? List.copyOf(all)
                : Stream.concat(
                                all.stream().limit(LENGTH_MAX - 1),
                                Stream.of(rest.formatted(all.size() - LENGTH_MAX + 1)))
                        .toList();
    }
}
