package io.weirlog.replication.scrub;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.DirectoryListing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// `scrub-checkpoint`: how far the scrubber is in a data directory.
///
/// ```
/// version=0
/// began=1767225600000       the latest pass
/// completed=1767139200000   the last whole pass, if there was one
/// position=orders-3 4711    only during a pass
/// ```
record ScrubCheckpoint(long beganMillis, OptionalLong completedMillis, Optional<Position> position) {
    static final String FILE = DirectoryListing.SCRUB_CHECKPOINT;

    private static final Pattern FORMAT = Pattern.compile(
            "version=0\nbegan=(\\d{1,18})(?:\ncompleted=(\\d{1,18}))?(?:\nposition=(\\S*) (\\d{1,18}))?");

    /// A pass reads the partitions in the order of their names. It has read everything before this position.
    record Position(String partition, Offset offset) {
        static final Position START = new Position("", Offset.ZERO);
    }

    static ScrubCheckpoint first(long nowMillis) {
        return new ScrubCheckpoint(nowMillis, OptionalLong.empty(), Optional.of(Position.START));
    }

    ScrubCheckpoint begun(long nowMillis) {
        return new ScrubCheckpoint(nowMillis, completedMillis, Optional.of(Position.START));
    }

    ScrubCheckpoint at(Position reached) {
        return new ScrubCheckpoint(beganMillis, completedMillis, Optional.of(reached));
    }

    ScrubCheckpoint completed(long nowMillis) {
        return new ScrubCheckpoint(beganMillis, OptionalLong.of(nowMillis), Optional.empty());
    }

    /// The time until the next pass is due. A pass that began in the future is due now: the clock was set back.
    long dueInMillis(long nowMillis, long intervalMillis) {
        return position.isPresent() || beganMillis > nowMillis
                ? 0
                : Math.max(0, intervalMillis - (nowMillis - beganMillis));
    }

    long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - completedMillis.orElse(beganMillis));
    }

    void write(Storage storage, Path folder) throws IOException {
        var text = new StringBuilder("version=0\nbegan=" + beganMillis + "\n");
        completedMillis.ifPresent(millis -> text.append("completed=" + millis + "\n"));
        position.ifPresent(at ->
                text.append("position=" + at.partition() + " " + at.offset().value() + "\n"));
        SmallFiles.replace(storage, folder.resolve(FILE), text.toString());
    }

    /// Empty if the file is missing, malformed or of another version.
    static Optional<ScrubCheckpoint> read(Storage storage, Path folder) throws IOException {
        return SmallFiles.readLines(storage, folder.resolve(FILE)).flatMap(lines -> parse(String.join("\n", lines)));
    }

    private static Optional<ScrubCheckpoint> parse(String text) {
        var fields = FORMAT.matcher(text);
        if (!fields.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ScrubCheckpoint(
                Long.parseLong(fields.group(1)),
                fields.group(2) == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fields.group(2))),
                Optional.ofNullable(fields.group(3))
                        .map(partition -> new Position(partition, new Offset(Long.parseLong(fields.group(4)))))));
    }
}
