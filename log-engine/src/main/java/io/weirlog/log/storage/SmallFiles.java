package io.weirlog.log.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.common.Crc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and replaces small files, such as checkpoints.
///
/// The layouts of the text files have no room for a checksum: older programs and Kafka parse them strictly. So each has
/// a copy with one, `<name>.tmp`:
///
/// ```
/// <the bytes of the file>#crc32c=0a1b2c3d
/// ```
///
/// Every program writes a replacement under that name first, so none leaves an outdated copy behind.
///
/// | The copy is | Content |
/// |---|---|
/// | sound, and as long as the file | the copy's: a difference is damage to the file |
/// | sound, and of another length | the file's: an operator may have edited it |
/// | damaged, unreadable or missing | the file's |
public final class SmallFiles {
    /// Ends the name of a file that is not yet in place, and of the copy of a text file.
    public static final String TEMPORARY = ".tmp";

    private static final Logger LOG = LoggerFactory.getLogger(SmallFiles.class);

    /// No valid checkpoint comes near this size.
    private static final long BYTES_MAX = 16 << 20;

    private SmallFiles() {}

    /// Replaces a text file and its copy. After a crash it has its old content or the new one, and after the return the
    /// new (L7). The copy is not synced, because elections and stops wait for thousands of replacements. A power
    /// failure or a full disk may leave the file without a copy, but never with the old copy.
    public static void replace(Storage storage, Path file, String content) throws IOException {
        stage(storage, file, content, true);
        install(storage, file, content);
        storage.syncDirectory(directoryOf(file));
    }

    /// Writes a text file's replacement under its temporary name.
    public static void stage(Storage storage, Path file, String content, boolean syncs) throws IOException {
        // Repair the file first: the replacement overwrites its copy, and a crash may then prevent the rename.
        if (storage.exists(file) && storage.exists(temporary(file))) {
            mend(storage, file, false);
        }
        write(storage, temporary(file), ByteBuffer.wrap(content.getBytes(UTF_8)), syncs);
    }

    /// Puts a staged and synced replacement in place. The caller syncs the directory.
    public static void install(Storage storage, Path file, String content) throws IOException {
        storage.rename(temporary(file), file);
        try {
            copyUnsynced(storage, file, content);
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e)) {
                throw e;
            }
        }
    }

    /// Replaces a file atomically and durably, without a copy. The content must have its own validation.
    public static void replace(Storage storage, Path file, ByteBuffer content) throws IOException {
        write(storage, temporary(file), content, true);
        storage.rename(temporary(file), file);
        storage.syncDirectory(directoryOf(file));
    }

    /// Writes a file that is made durable together with others.
    public static void writeUnsynced(Storage storage, Path file, String content) throws IOException {
        write(storage, file, ByteBuffer.wrap(content.getBytes(UTF_8)), false);
    }

    /// Writes a text file's checksummed copy without syncing it.
    public static void copyUnsynced(Storage storage, Path file, String content) throws IOException {
        write(storage, temporary(file), copyOf(content.getBytes(UTF_8)), false);
    }

    private static void write(Storage storage, Path file, ByteBuffer content, boolean syncs) throws IOException {
        try (var out = storage.openForWrite(file)) {
            out.truncate(0);
            out.write(0, content);
            if (syncs) {
                storage.syncSmall(file, out);
            }
        }
    }

    /// Returns the path that holds a replacement before its rename, and the file's copy afterwards.
    public static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + TEMPORARY);
    }

    /// The lines of a text file, or empty if there is none. Changes nothing.
    public static Optional<List<String>> readLines(Storage storage, Path file) throws IOException {
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        var copied = Optional.<byte[]>empty();
        try {
            copied = copied(storage, file);
        } catch (SystemLimitException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} is read without its copy: {}", file, e.toString());
        }
        var content = copied.isPresent() ? copied.get() : read(storage, file);
        return Optional.of(new String(content, UTF_8).lines().toList());
    }

    /// Restores a text file from its copy or the copy from the file, before damage hits the other one too. Only the
    /// file's writer may call this. A failure is logged, because [#readLines] does not depend on it.
    public static void mend(Storage storage, Path file) {
        mend(storage, file, true);
    }

    private static void mend(Storage storage, Path file, boolean needsCopy) {
        try {
            var found = read(storage, file);
            var copied = copied(storage, file);
            if (copied.isEmpty() && needsCopy) {
                write(storage, temporary(file), copyOf(found), false);
            } else if (copied.isPresent() && !Arrays.equals(found, copied.get())) {
                LOG.warn("{} is damaged, and is restored from {}", file, temporary(file));
                // Write the file in place, because a replacement would overwrite the copy.
                try (var out = storage.openForWrite(file)) {
                    out.write(0, ByteBuffer.wrap(copied.get()));
                    storage.syncSmall(file, out);
                }
            }
        } catch (IOException e) {
            LOG.warn("{} and its copy may differ: {}", file, e.toString());
        }
    }

    /// The content of the copy, if that is sound and as long as the file.
    private static Optional<byte[]> copied(Storage storage, Path file) throws IOException {
        try {
            var copy = read(storage, temporary(file));
            var content = Arrays.copyOf(copy, (int) Math.min(copy.length, storage.sizeBytes(file)));
            return copyOf(content).equals(ByteBuffer.wrap(copy)) ? Optional.of(content) : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static ByteBuffer copyOf(byte[] content) {
        var end = ("#crc32c=" + Crc.hex(content) + "\n").getBytes(UTF_8);
        return ByteBuffer.allocate(content.length + end.length)
                .put(content)
                .put(end)
                .flip();
    }

    private static byte[] read(Storage storage, Path file) throws IOException {
        try (var in = storage.openForRead(file)) {
            var sizeBytes = in.sizeBytes();
            if (sizeBytes > BYTES_MAX) {
                throw new IOException(file + " has " + sizeBytes + " bytes, far too many for such a file");
            }
            var bytes = new byte[(int) sizeBytes];
            in.read(0, ByteBuffer.wrap(bytes));
            return bytes;
        }
    }

    public static Path directoryOf(Path file) {
        var parent = file.getParent();
        return parent == null ? Path.of("") : parent;
    }
}
