package io.weirlog.metadata.inspect;

import io.weirlog.common.AtomicFile;
import io.weirlog.metadata.ratis.RaftLogFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/// Truncates the torn tail of a voter's log, after saving a copy.
///
/// A voter acknowledges an entry only after syncing it (M1). So an entry whose checksum never reached the disk was
/// never acknowledged, and every start cuts it. Other damage at the end may have hit an acknowledged entry. It is cut
/// only on request, and only for a sole voter: one that has peers must be removed and added again.
public final class RaftLogRepair {
    static final int COPIES_MAX = 5;

    private RaftLogRepair() {}

    public sealed interface Result {
        /// The log has no torn write.
        record Whole() implements Result {}

        /// @param position the file's length after the truncation, which a dry run only plans
        /// @param bytes the number of truncated bytes
        /// @param copy the file as it was; absent in a dry run
        record Cut(Path file, long position, long bytes, Optional<Path> copy) implements Result {}
    }

    /// @param dryRun whether to only report what would be truncated
    /// @throws MetadataFilesException if this log must not be cut; nothing was changed
    public static Result repair(Path folder, boolean dryRun) throws IOException, MetadataFilesException {
        return StoppedNode.change(folder, dryRun, metadata -> {
            var files = MetadataFiles.open(metadata);
            if (cutTornEnd(metadata, files, true) instanceof Result.Cut) {
                checkAlone(files);
            }
            return cutTornEnd(metadata, files, dryRun);
        });
    }

    /// Cuts the log if its only damage is a write that did not finish. The caller holds the node's lock.
    ///
    /// @throws MetadataFilesException if there are no metadata, or the log has further damage
    public static Result cutUnfinishedWrite(Path metadata) throws IOException, MetadataFilesException {
        var files = MetadataFiles.open(metadata);
        if (files.logFiles().isEmpty()) {
            return new Result.Whole();
        }
        var last = RaftLogFile.read(files.logFiles().getLast());
        long index = RaftLogFile.firstIndex(last.file()) + last.entries().size();
        // A closed file, or a snapshot that includes the entry, shows that the write had finished.
        boolean isUnfinished = last.isOpen()
                && last.damage().filter(RaftLogFile.Damage::isUnfinished).isPresent()
                && files.snapshots().stream().allMatch(snapshot -> snapshot.index() < index);
        return isUnfinished ? cutTornEnd(metadata, files, false) : new Result.Whole();
    }

    /// @throws MetadataFilesException if the log has other damage
    static Result cutTornEnd(Path metadata, MetadataFiles files, boolean dryRun)
            throws IOException, MetadataFilesException {
        var logFiles = files.logFiles();
        for (var file : logFiles) {
            var damage = RaftLogFile.read(file).damage();
            if (damage.isPresent()) {
                var torn = damage.get();
                boolean last = file.equals(logFiles.getLast());
                if (!last || torn.entriesBehind() > 0) {
                    throw new MetadataFilesException(
                            "%s is damaged at %d and whole entries follow: this is not a torn write, and cutting would lose them; restore the metadata directory from a copy"
                                    .formatted(file, torn.position()));
                }
                return dryRun
                        ? new Result.Cut(file, torn.position(), torn.bytes(), Optional.empty())
                        : cut(file, torn, unusedName(metadata, file));
            }
        }
        return new Result.Whole();
    }

    private static void checkAlone(MetadataFiles files) throws IOException, MetadataFilesException {
        var voters = files.voters()
                .filter(all -> !all.isSole())
                .map(all -> all.leaving().size() > 1 ? all.leaving() : all.voters());
        if (voters.isPresent()) {
            throw new MetadataFilesException(
                    "this voter is one of several (%s), and could lose entries that it has acknowledged; remove it (weirlog controller remove), run `weirlog metadata set-aside`, and add it again"
                            .formatted(voters.get()));
        }
    }

    /// Returns a path for the copy outside the log's directory, where Ratis would mistake it for a segment.
    /// The last number is used again, so repeated torn writes neither fill the disk nor displace the first copies.
    private static Path unusedName(Path metadata, Path file) throws IOException {
        int number = 1;
        while (number < COPIES_MAX && !copies(metadata, number).isEmpty()) {
            number++;
        }
        for (var former : copies(metadata, number)) {
            Files.delete(former);
        }
        return metadata.resolve("torn-" + number + "-" + file.getFileName());
    }

    private static List<Path> copies(Path metadata, int number) throws IOException {
        try (var entries = Files.list(metadata)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).startsWith("torn-" + number + "-"))
                    .toList();
        }
    }

    private static Result cut(Path file, RaftLogFile.Damage torn, Path copy) throws IOException {
        AtomicFile.write(copy, Files.readAllBytes(file));
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(torn.position());
            channel.force(true);
        }
        return new Result.Cut(file, torn.position(), torn.bytes(), Optional.of(copy));
    }
}
