package io.weirlog.client;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// A diagnosed condition and its remedy. The texts are meant for people, not for parsing.
///
/// @param kind such as `NO_LEADER`; newer brokers may report additional kinds
/// @param what a description of the condition
/// @param since when the condition began; empty if unknown
/// @param sinceEarlier whether it may have begun before `since`
/// @param cause the cause; empty if it is unknown or `what` includes it
/// @param remedy what to do
/// @param commands shell commands that apply the remedy or investigate further
/// @param about what the finding is about, for programs: any of `topic`, `partition`, `broker_id`, `directory`,
///     `group_id`, `member_id`, `transactional_id`, `principal`, `reason`, `queue`, `offset`. Keys that begin
///     with `finding.` hold the values of [#severity], [#causedBy] and [#commandWarnings]
public record Finding(
        String kind,
        String what,
        Optional<Instant> since,
        boolean sinceEarlier,
        String cause,
        String remedy,
        List<String> commands,
        Map<String, String> about) {
    // Newer values are kept in `about`, because more components would break existing programs' record patterns.
    private static final String OWN = "finding.";
    private static final String SEVERITY = OWN + "severity";
    private static final String CAUSED_BY = OWN + "caused_by";
    private static final String WARNING = OWN + "warning.";

    public Finding {
        commands = List.copyOf(commands);
        about = Map.copyOf(about);
    }

    /// Creates a finding with a severity, a causing finding and the warnings of its destructive commands.
    public Finding(
            String kind,
            String what,
            Optional<Instant> since,
            boolean sinceEarlier,
            String cause,
            String remedy,
            List<String> commands,
            Map<String, String> subjects,
            String severity,
            OptionalInt causedBy,
            Map<String, String> commandWarnings) {
        this(
                kind,
                what,
                since,
                sinceEarlier,
                cause,
                remedy,
                commands,
                merged(subjects, severity, causedBy, commandWarnings));
    }

    private static Map<String, String> merged(
            Map<String, String> subjects, String severity, OptionalInt causedBy, Map<String, String> warnings) {
        var all = new HashMap<>(subjects);
        all.put(SEVERITY, severity);
        causedBy.ifPresent(index -> all.put(CAUSED_BY, Integer.toString(index)));
        warnings.forEach((command, warning) -> all.put(WARNING + command, warning));
        return all;
    }

    /// Returns the entries of [#about] that name the things concerned.
    public Map<String, String> subjects() {
        return about.entrySet().stream()
                .filter(entry -> !entry.getKey().startsWith(OWN))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /// Returns `CRITICAL`, `WARNING` or `NOTICE`.
    public String severity() {
        return about.getOrDefault(SEVERITY, "UNSPECIFIED");
    }

    /// Returns the index of the finding that causes this one, in [Explanation#findings].
    public OptionalInt causedBy() {
        var index = about.get(CAUSED_BY);
        return index == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(index));
    }

    /// Returns a warning for each destructive command in [#commands], which says what would be lost.
    public Map<String, String> commandWarnings() {
        return about.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(WARNING))
                .collect(Collectors.toUnmodifiableMap(
                        entry -> entry.getKey().substring(WARNING.length()), Map.Entry::getValue));
    }
}
