package io.weirlog.replication.trash;

import io.weirlog.common.TopicPartition;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/// Measures the room for the copies of restores, and makes some. The trash counts as used, and directories on one file
/// system count as one disk. Each method may wait for the disks.
public record DiskRoom(Trash trash) {
    /// A batch may also begin a segment, or grow an index.
    private static final long MARGIN_BYTES = 256 << 10;

    /// @param segments the files on that disk which the copy can free, in the order of their ends
    public record Copy(OptionalInt disk, List<Segment> segments, long highWatermark) {}

    public record Segment(long start, long end, long sizeBytes) {}

    /// Returns the room by disk. A disk has the number of its first data directory.
    public Map<Integer, Long> bytesByDisk() {
        var rooms = new TreeMap<Integer, Long>();
        trash.online().forEach(folder -> rooms.put(trash.diskOf(folder.root()), bytes(folder.root())));
        return rooms;
    }

    /// Returns the disk for a copy of which this broker has no segment.
    public int spareDisk() {
        return trash.copies().roomiestFolder().map(trash::diskOf).orElse(0);
    }

    /// Describes this broker's existing or future copy of a partition in the trash.
    public Copy copyOf(TopicPartition source) {
        var copies = trash.copies();
        var disk = copies.folderFor(source).stream().mapToInt(trash::diskOf).findFirst();
        var segments = copies.freeable(source)
                .filter(one ->
                        disk.equals(OptionalInt.of(trash.diskOf(one.segment().folder()))))
                .map(one -> new Segment(
                        one.segment().batches().baseOffset(), one.end(), TrashFolder.bytesOf(one.segment())))
                .sorted(Comparator.comparingLong(Segment::end))
                .toList();
        return new Copy(
                disk,
                segments,
                copies.replicaOfCopy(source).map(Copies.Replica::highWatermark).orElse(0L));
    }

    /// Frees the segments that copies have replaced, if the disk of a data directory has less room than wanted.
    ///
    /// @return the room
    public long make(Path root, long wantedBytes) {
        if (bytes(root) < wantedBytes) {
            trash.onDiskOf(root).forEach(folder -> new TrashUpkeep(trash, folder.root()).freeCopied());
        }
        return bytes(root);
    }

    private long bytes(Path root) {
        return trash.copies().roomBytes(root) - MARGIN_BYTES;
    }
}
