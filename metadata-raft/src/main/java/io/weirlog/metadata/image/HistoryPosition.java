package io.weirlog.metadata.image;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/// Identifies one state of the metadata across all histories. An index alone is ambiguous after a rollback.
///
/// @param origin see [MetadataLineage#origin]
/// @param era the id of the [MetadataLineage.Era] that the state belongs to
public record HistoryPosition(long origin, long era, long index) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})\\.([0-9a-f]{16})\\.([0-9]{1,18})");

    /// Returns the text form that is used in file names and in calls between nodes.
    public String text() {
        return HexFormat.of().toHexDigits(origin) + "." + HexFormat.of().toHexDigits(era) + "." + index;
    }

    public static Optional<HistoryPosition> parse(String text) {
        var parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new HistoryPosition(
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        HexFormat.fromHexDigitsToLong(parts.group(2)),
                        Long.parseLong(parts.group(3))))
                : Optional.empty();
    }
}
