package io.weirlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.common.DirectoryOwner;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Replaces files atomically, so that a node that reloads one never reads a part of it. A secret has its mode and its
/// owner before its first byte, whatever the umask. A file that is already as it should be stays untouched.
///
/// @param owner the owner of secrets, if that is not the caller
/// @param written learns of each file that has changed
public record FileOutput(Optional<UserPrincipal> owner, Consumer<Path> written) {
    private static final String SECRET_MODE = "rw-------";
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    private static final boolean IS_POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    /// Returns an output that prints the name of each file that it writes.
    public static FileOutput reportingTo(PrintStream out) {
        return new FileOutput(Optional.empty(), file -> out.println("wrote " + file));
    }

    FileOutput ownedBy(UserPrincipal user) {
        return new FileOutput(Optional.of(user), written);
    }

    /// Returns an output whose secrets belong to the owner of this file. Only root can give files away, and a command
    /// with `sudo` must not take them from the user who needs them.
    FileOutput ownedLike(Path existing) throws IOException {
        return IS_ROOT && Files.exists(existing) ? ownedBy(Files.getOwner(existing)) : this;
    }

    /// Creates a directory that only its owner can enter. An existing one keeps its mode and its owner.
    static void createPrivateDirectory(Path directory) throws IOException {
        createDirectory(directory.toAbsolutePath().normalize(), "rwx------");
    }

    /// Creates a directory and those above it. With `sudo` they go to the user in whose directory they lie.
    static void createDirectory(Path directory) throws IOException {
        createDirectory(directory.toAbsolutePath().normalize(), "rwxrwxrwx");
    }

    private static void createDirectory(Path directory, String permissions) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(directory.resolveSibling(""));
            Files.createDirectories(directory, mode(permissions));
            giveToOwnerOfDirectory(directory);
        }
    }

    static void giveToOwnerOfDirectory(Path file) throws IOException {
        giveLike(file, List.of(parentOf(file)));
    }

    /// Gives the file to the owner of the first model that exists.
    private static void giveLike(Path file, List<Path> models) throws IOException {
        try {
            var user = DirectoryOwner.of(models);
            if (user.isPresent()) {
                user.get().give(file);
            }
        } catch (FileSystemException _) {
            // A container or a network file system may deny root this right, and the file serves root as it is.
        }
    }

    /// The directory's owner could have put a link in the file's place.
    private static void setOwner(Path file, UserPrincipal user) throws IOException {
        if (!user.equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS))) {
            Files.setAttribute(file, "owner:owner", user, LinkOption.NOFOLLOW_LINKS);
        }
    }

    void plain(Path file, String text) throws IOException {
        write(file, text.getBytes(UTF_8), false);
    }

    void secret(Path file, String text) throws IOException {
        secret(file, text.getBytes(UTF_8));
    }

    void secret(Path file, byte[] content) throws IOException {
        write(file, content, true);
    }

    private void write(Path file, byte[] content, boolean isSecret) throws IOException {
        if (Files.isRegularFile(file)
                && Files.size(file) == content.length
                && Arrays.equals(Files.readAllBytes(file), content)
                && (!isSecret || isProtected(file))) {
            return;
        }
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (var channel = FileChannel.open(temporary, options, mode(isSecret ? SECRET_MODE : "rw-rw-rw-"))) {
            if (isSecret && owner.isPresent()) {
                setOwner(temporary, owner.get());
            } else {
                giveLike(temporary, isSecret ? List.of(file, parentOf(file)) : List.of(parentOf(file)));
            }
            for (var rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
                channel.write(rest);
            }
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            // A full disk's own error names no file.
            throw e instanceof FileSystemException ? e : new IOException(file + ": " + e.getMessage(), e);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        if (IS_POSIX) {
            try (var directory = FileChannel.open(parentOf(file))) {
                directory.force(true);
            }
        }
        written.accept(file);
    }

    private boolean isProtected(Path file) throws IOException {
        return (owner.isEmpty() || owner.get().equals(Files.getOwner(file)))
                && (!IS_POSIX
                        || Files.getPosixFilePermissions(file).equals(PosixFilePermissions.fromString(SECRET_MODE)));
    }

    private static Path parentOf(Path path) {
        return path.toAbsolutePath().resolveSibling(".");
    }

    private static FileAttribute<?>[] mode(String permissions) {
        return IS_POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
