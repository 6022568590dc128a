package io.weirlog.common;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;

/// The user whose directory root is working in, as after `sudo`. That user's node cannot use root's files. So a command
/// gives the files that it creates to this user.
///
/// An owner exists only if this process is root's, and the directory is not.
public record DirectoryOwner(UserPrincipal user, GroupPrincipal group) {
    private static final boolean IS_ROOT = isRoot();

    /// Returns the owner of the first path that exists. A directory's lock files should come before the directory:
    /// they belong to the user who runs the node, while a volume's top may belong to anybody.
    public static Optional<DirectoryOwner> of(List<Path> paths) throws IOException {
        var path = IS_ROOT ? paths.stream().filter(Files::exists).findFirst().orElse(null) : null;
        if (path == null || Files.getAttribute(path, "unix:uid").equals(0)) {
            return Optional.empty();
        }
        var attributes = Files.readAttributes(path, PosixFileAttributes.class);
        return Optional.of(new DirectoryOwner(attributes.owner(), attributes.group()));
    }

    /// Gives away a file, or a directory without its content. It never follows a link, which the owner may have made.
    public void give(Path file) throws IOException {
        give(Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS));
    }

    private void give(PosixFileAttributeView file) throws IOException {
        if (!file.getOwner().equals(user)) {
            file.setGroup(group);
            file.setOwner(user);
        }
    }

    /// Gives away a file, or a directory after its content. The top may be a link to what is the owner's already. No
    /// other link is followed.
    public void giveTree(Path top) throws IOException {
        var real = Files.isSymbolicLink(top) ? top.toRealPath() : top.toAbsolutePath();
        if (Files.isSymbolicLink(top) && !Files.getOwner(real, NOFOLLOW_LINKS).equals(user)) {
            return;
        }
        try (var parent = Files.newDirectoryStream(real.resolveSibling(""))) {
            if (!(parent instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("this system cannot give " + top + " to " + user + " safely: run as that user");
            }
            giveTree(secure, real);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /// Works on open directories instead of paths, because the owner could replace a directory by a link meanwhile.
    private void giveTree(SecureDirectoryStream<Path> parent, Path entry) throws IOException {
        var name = entry.getName(entry.getNameCount() - 1);
        var file = parent.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
        var attributes = file.readAttributes();
        if (attributes.isDirectory()) {
            try (var directory = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
                for (var inner : directory) {
                    giveTree(directory, inner);
                }
            }
        }
        if (attributes.isDirectory() || attributes.isRegularFile()) {
            give(file);
        }
    }

    /// The container image has no account for root, so the user's name decides only on systems without `/proc`.
    private static boolean isRoot() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
        } catch (IOException e) {
            return "root".equals(System.getProperty("user.name"));
        }
    }
}
