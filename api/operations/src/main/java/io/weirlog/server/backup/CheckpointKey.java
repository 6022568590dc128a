package io.weirlog.server.backup;

import io.weirlog.metadata.image.CheckpointId;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The name of a checkpoint: `<backup>/checkpoints/<metadata index>-<milliseconds since 1970>-<random>`. The index
/// comes first, so that a wrong clock never puts older metadata after newer ones.
public record CheckpointKey(String text, long millis) {
    private static final Pattern FORM = Pattern.compile(".*/\\d{19}-(\\d{15})-[0-9a-f]{8}");

    public static CheckpointKey of(String backup, long metadataIndex, long millis, int random) {
        return new CheckpointKey(folder(backup) + name(metadataIndex, millis, random), millis);
    }

    static String name(long metadataIndex, long millis, int random) {
        return String.format(Locale.ROOT, "%019d-%015d-%08x", metadataIndex, millis, random);
    }

    static Optional<CheckpointKey> parse(String text) {
        var match = FORM.matcher(text);
        return match.matches()
                ? Optional.of(new CheckpointKey(text, Long.parseLong(match.group(1))))
                : Optional.empty();
    }

    public static String folder(String backup) {
        return backup + "/checkpoints/";
    }

    long index() {
        int start = text.lastIndexOf('/') + 1;
        return Long.parseUnsignedLong(text, start, text.indexOf('-', start), 10);
    }

    public CheckpointId id() {
        return new CheckpointId(
                index(), millis, Integer.parseUnsignedInt(text.substring(text.lastIndexOf('-') + 1), 16));
    }

    public Instant time() {
        return Instant.ofEpochMilli(millis);
    }
}
