package io.weirlog.log.archive;

import io.weirlog.common.TopicId;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The name of an object in a partition's folder: `<prefix>/topics/<archive id>/<partition>/<version>-<random>.<kind>`.
///
/// @param version the version of the head that the upload builds on. The object can only be committed while that head
///     is current
/// @param random drawn for each attempt, so that no key is written twice (A3). A page may have its [Manifest#digest]
///     instead
public record ArchiveKey(long version, long random, Kind kind) {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-([0-9a-f]{16})\\.(records|page|manifest)");

    public enum Kind {
        RECORDS,
        PAGE,
        MANIFEST
    }

    public static String topicsFolder(String prefix) {
        return prefix + "/topics/";
    }

    public static String topicFolder(String prefix, TopicId archiveId) {
        return topicsFolder(prefix) + archiveId + "/";
    }

    public static String partitionFolder(String prefix, TopicId archiveId, int partition) {
        return topicFolder(prefix, archiveId) + partition + "/";
    }

    static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /// Parses the last part of a key; empty if no upload has such a name.
    public static Optional<ArchiveKey> parse(String key) {
        var name = NAME.matcher(key).region(key.lastIndexOf('/') + 1, key.length());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ArchiveKey(
                Long.parseLong(name.group(1)),
                HexFormat.fromHexDigitsToLong(name.group(2)),
                Kind.valueOf(name.group(3).toUpperCase(Locale.ROOT))));
    }

    /// Returns the whole key.
    public String in(String partitionFolder) {
        return partitionFolder + version + "-" + HexFormat.of().toHexDigits(random) + "."
                + kind.name().toLowerCase(Locale.ROOT);
    }
}
