package io.weirlog.replication.directory;

import io.weirlog.log.storage.DeletedDirectory;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Puts the complete copy of a closed log in the place of its original, which is on another disk (L9). No rename spans
/// two disks, so the original gives up its name first. At no time do two directories have the partition's name.
///
/// | Step, each durable before the next | A start after a crash |
/// |---|---|
/// | the copy is written under the name of a [DeletedDirectory] | deletes the copy |
/// | the original becomes `moved/orders-3` | moves it back, once all data directories can be read |
/// | the copy becomes `orders-3` | deletes the original |
public final class DirectorySwitch {
    static final String MOVED = "moved";

    private final Storage storage;
    private final Path folder;
    private final Path moved;
    private final String name;

    /// A switch has failed and could not be undone. Only the next start can find out which directory counts.
    public static final class Undecided extends IOException {
        private static final long serialVersionUID = 1L;

        private Undecided(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /// @param folder the data directory with the original
    /// @param name the name of the partition's directory
    public DirectorySwitch(Storage storage, Path folder, String name) {
        this.storage = storage;
        this.folder = folder;
        this.moved = folder.resolve(MOVED);
        this.name = name;
    }

    /// @throws IOException if the switch fails. The original then stays in use, unless the exception is [Undecided]
    public void commit(Path copy) throws IOException {
        var target = StorageFailures.folderOf(copy);
        storage.syncDirectory(target);
        storage.createDirectories(moved);
        storage.syncDirectory(folder);
        try {
            rename(folder.resolve(name), moved.resolve(name));
            rename(copy, target.resolve(name));
        } catch (IOException e) {
            try {
                renameBack(target.resolve(name), copy);
                restore();
            } catch (IOException undoing) {
                e.addSuppressed(undoing);
                throw new Undecided(e);
            }
            throw e;
        }
    }

    /// Gives the original its name back.
    void restore() throws IOException {
        renameBack(moved.resolve(name), folder.resolve(name));
        tidy(storage, folder);
    }

    /// Renames the original for deletion. Call it once the copy durably has the partition's name.
    ///
    /// @return the directory that is left to delete
    Path discardOriginal() throws IOException {
        var aside = DeletedDirectory.of(folder.resolve(name));
        rename(moved.resolve(name), aside);
        tidy(storage, folder);
        return aside;
    }

    /// Deletes the original of a finished switch, if the data directory has one.
    public void deleteOriginal() throws IOException {
        if (hasOriginal()) {
            DeletedDirectory.delete(storage, discardOriginal());
        }
    }

    private boolean hasOriginal() throws IOException {
        try {
            return storage.list(moved).contains(name);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    static void tidy(Storage storage, Path folder) throws IOException {
        if (storage.list(folder.resolve(MOVED)).isEmpty()) {
            storage.delete(folder.resolve(MOVED));
        }
    }

    /// Lists the directory, because [Storage#exists] hides I/O errors.
    private void renameBack(Path from, Path to) throws IOException {
        if (!storage.list(StorageFailures.folderOf(to)).contains(String.valueOf(to.getFileName()))) {
            rename(from, to);
        }
    }

    private void rename(Path from, Path to) throws IOException {
        storage.rename(from, to);
        storage.syncDirectory(StorageFailures.folderOf(to));
        if (!StorageFailures.folderOf(from).equals(StorageFailures.folderOf(to))) {
            storage.syncDirectory(StorageFailures.folderOf(from));
        }
    }
}
