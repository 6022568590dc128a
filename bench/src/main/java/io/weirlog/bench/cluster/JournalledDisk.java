package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A new ext4 with a journal, on a loop device. Most servers have such a file system, and a sync costs more there
/// than on one without a journal. Mounting it needs root.
public final class JournalledDisk implements AutoCloseable {
    private static final long COMMAND_SECONDS_MAX = 120;

    private final TemporaryDirectory folder;
    /// Unmounts the disk if the benchmark is interrupted.
    private final Thread atExit = new Thread(this::unmount);

    private JournalledDisk(TemporaryDirectory folder) {
        this.folder = folder;
    }

    /// @param parent where the device's sparse file goes; empty: the usual place of temporary files
    public static JournalledDisk mount(Optional<Path> parent) throws IOException, InterruptedException {
        var disk = new JournalledDisk(TemporaryDirectory.in(parent));
        Runtime.getRuntime().addShutdownHook(disk.atExit);
        try {
            var image = disk.folder.path().resolve("image").toString();
            var mountPoint = Files.createDirectory(disk.path()).toString();
            // Without these options the kernel would finish the formatting during the measurement.
            disk.run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image, "16G");
            disk.run("mount", "-o", "loop", image, mountPoint);
            // Direct I/O keeps the blocks out of a second page cache.
            disk.run(
                    "losetup", "--direct-io=on", Files.getFileStore(disk.path()).name());
            return disk;
        } catch (IOException e) {
            disk.close();
            throw new IOException("cannot mount an ext4 on a loop device, which needs Linux and root", e);
        }
    }

    public Path path() {
        return folder.path().resolve("mount");
    }

    private void run(String... command) throws IOException, InterruptedException {
        NodeProcess.start(List.of(command), Map.of(), folder.path().resolve("command.out"))
                .awaitEnd(COMMAND_SECONDS_MAX);
    }

    /// Unmounts lazily, because killed nodes may still have files open. The loop device goes with the mount.
    private void unmount() {
        try {
            new ProcessBuilder("umount", "--lazy", "--quiet", path().toString())
                    .inheritIO()
                    .start()
                    .onExit()
                    .join();
            folder.close();
        } catch (IOException e) {
            System.err.println("cannot remove " + folder.path() + ": " + e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        unmount();
    }
}
