package io.weirlog.wire;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// The value of the topic config `mirror`. It is internal to Weirlog.
///
/// ```
/// demoted/0                             the cluster's own topic, closed by a demotion
/// copy/0/<identity>/<topic id>/<term>   the copy of that cluster's topic
/// promoted/1                            the cluster's own topic again
/// ```
///
/// @param generation rises when a promotion replaces the topic's delayed records. Those of earlier ones are void
/// @param source present exactly for a copy
/// @param term differs each time that the topic becomes a copy, so that a guard of an earlier time fails. May be empty
public record MirrorMark(State state, int generation, Optional<Source> source, String term) {
    public static final String CONFIG = "mirror";

    /// The topic in which a mirror keeps its state.
    public static final String STATE_TOPIC = "weirlog-mirror";

    /// The last record of that topic has this header in a standby. Its text is the recovery point, or else the time of
    /// the demotion, in milliseconds since 1970.
    public static final String RECOVERY_HEADER = "recovery-point";

    /// That record also has this header while the standby's logins or rights differ from those of its source.
    public static final String RIGHTS_HEADER = "rights-differ";

    private static final Pattern TEXT = Pattern.compile("(?:(demoted|promoted)/(\\d{1,9}))"
            + "|(?:copy/(\\d{1,9})/([^/]{1,100})/(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})"
            + "(?:/(\\p{XDigit}{1,8}))?)");

    public enum State {
        DEMOTED,
        COPY,
        PROMOTED
    }

    public record Source(String clusterIdentity, UUID topicId) {}

    public static MirrorMark demoted(int generation) {
        return new MirrorMark(State.DEMOTED, generation, Optional.empty(), "");
    }

    public static MirrorMark copy(int generation, Source source, String term) {
        return new MirrorMark(State.COPY, generation, Optional.of(source), term);
    }

    public static MirrorMark promoted(int generation) {
        return new MirrorMark(State.PROMOTED, generation, Optional.empty(), "");
    }

    /// Returns empty if the text is no mark.
    public static Optional<MirrorMark> parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        if (parts.group(1) == null) {
            var source = new Source(parts.group(4), UUID.fromString(parts.group(5)));
            return Optional.of(
                    copy(Integer.parseInt(parts.group(3)), source, Objects.requireNonNullElse(parts.group(6), "")));
        }
        int generation = Integer.parseInt(parts.group(2));
        return Optional.of(parts.group(1).equals("demoted") ? demoted(generation) : promoted(generation));
    }

    public String text() {
        return state.name().toLowerCase(Locale.ROOT) + "/" + generation
                + source.map(one -> "/" + one.clusterIdentity() + "/" + one.topicId())
                        .orElse("") + (term.isEmpty() ? "" : "/" + term);
    }
}
