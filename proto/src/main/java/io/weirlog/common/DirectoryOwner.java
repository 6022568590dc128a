package io.weirlog.common;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The user whose directory root is working in, as after `sudo`. That user's node cannot use root's files. So a command
/// gives the files that it creates to this user, or refuses to run if it would keep creating them.
///
/// An owner exists only if this process is root's, and the directory is not.
public record DirectoryOwner(String name, int uid, int gid) {
    private static final boolean IS_ROOT = isRoot();

    /// Returns the owner of the first path that exists. A directory's lock files should come before the directory:
    /// they belong to the user who runs the node, while a volume's top may belong to anybody.
    public static Optional<DirectoryOwner> of(List<Path> paths) throws IOException {
        var path = IS_ROOT ? paths.stream().filter(Files::exists).findFirst().orElse(null) : null;
        if (path == null) {
            return Optional.empty();
        }
        var owner = new DirectoryOwner(
                Files.getOwner(path).getName(), (Integer) Files.getAttribute(path, "unix:uid"), (Integer)
                        Files.getAttribute(path, "unix:gid"));
        return owner.uid == 0 ? Optional.empty() : Optional.of(owner);
    }

    /// Gives away a file, or a directory without its content. It never follows a link, which the owner may have made.
    public void give(Path file) throws IOException {
        if (!Files.getAttribute(file, "unix:uid", NOFOLLOW_LINKS).equals(uid)) {
            Files.setAttribute(file, "unix:gid", gid, NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:uid", uid, NOFOLLOW_LINKS);
        }
    }

    /// Gives away a directory after its content.
    public void giveTree(Path top) throws IOException {
        try (var tree = Files.walk(top)) {
            for (var file : tree.sorted(Comparator.reverseOrder()).toList()) {
                give(file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Returns the words that run a command as this user. A user without an account has only a number.
    public String sudo() {
        return "sudo -u " + (name.equals(Integer.toString(uid)) ? "'#" + uid + "'" : name);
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
