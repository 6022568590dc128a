package io.weirlog.server.node.repair;

import static io.weirlog.server.node.repair.NodeFiles.STORAGE;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

/// Copies files of stopped nodes, and overwrites nothing. A copy gets its name once it is whole and durable.
public final class NodeCopy {
    private static final int BLOCK_BYTES = 4096;

    private NodeCopy() {}

    /// @param target absent, or an empty directory
    public static void copy(Path source, Path target) throws IOException {
        var from = source.toRealPath();
        boolean exists = Files.exists(target);
        var to = exists
                ? target.toRealPath()
                : SmallFiles.directoryOf(target.toAbsolutePath()).toRealPath().resolve(NodeFiles.nameOf(target));
        if (to.startsWith(from)) {
            throw new IOException(target + " is within " + source);
        }
        NodeFiles.locked(List.of(from, to), () -> {
            if (exists
                    && !(Files.isDirectory(from)
                            && Files.isDirectory(to)
                            && NodeFiles.contentOf(to).isEmpty())) {
                throw new IOException(target + " exists: first run `weirlog disk set-aside " + target + "`");
            }
            var parent = exists ? to : SmallFiles.directoryOf(to);
            var staged = NodeFiles.unusedName(parent, "copy");
            copyTree(from, staged);
            if (exists) {
                NodeFiles.moveContent(staged, to);
                Files.delete(staged);
            } else {
                Files.move(staged, to);
            }
            STORAGE.syncDirectory(parent);
            return to;
        });
    }

    /// Keeps the files' times, because retention may use them.
    private static void copyTree(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(from)) {
            for (var name : NodeFiles.contentOf(from)) {
                copyTree(from.resolve(name), to.resolve(name));
            }
        }
        try (var written = FileChannel.open(to)) {
            written.force(true);
        }
    }

    /// Copies a file with zeros in place of its unreadable blocks, and returns their number.
    static int salvage(Storage.ReadableFile from, Path to) throws IOException {
        int unreadable = 0;
        try (var out = STORAGE.openForWrite(to)) {
            for (long at = 0, size = from.sizeBytes(); at < size; at += BLOCK_BYTES) {
                var block = new byte[(int) Math.min(BLOCK_BYTES, size - at)];
                try {
                    from.read(at, ByteBuffer.wrap(block));
                } catch (IOException _) {
                    Arrays.fill(block, (byte) 0);
                    unreadable++;
                }
                out.write(at, ByteBuffer.wrap(block));
            }
            out.syncData();
        }
        return unreadable;
    }
}
