package io.weirlog.server.security;

import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.SecurityKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the node's secret files that every user of the machine can read. A file's group may read it, because systemd
/// gives a service its secrets that way.
public final class SecretFiles {
    /// `auth.oidc.token.file` is absent, because the node uses it only to fetch public keys.
    private static final Set<String> KEYS = Set.of(
            SecurityKeys.TLS_KEY.name(),
            SecurityKeys.AUTH_ADMIN_TOKEN_FILE.name(),
            SecurityKeys.AUTH_METRICS_TOKEN_FILE.name(),
            ArchiveKeys.ARCHIVE_S3_CREDENTIALS_FILE.name());

    private static final String LISTENER_KEYS = "kafka\\.listeners\\..+\\.(tls\\.key|kerberos\\.keytab)";

    private static final Path MOUNTS = Path.of("/proc/self/mounts");

    private SecretFiles() {}

    /// Returns these files by the keys that name them.
    public static SortedMap<String, Path> readableByAll(NodeConfig config) {
        var files = new TreeMap<String, Path>();
        config.settings().stream()
                .filter(one -> KEYS.contains(one.key()) || one.key().matches(LISTENER_KEYS))
                .forEach(one -> files.put(one.key(), Path.of(one.value().strip())));
        files.values().removeIf(file -> !isReadableByAll(file));
        return files;
    }

    /// Kubernetes keeps the files of a secret's volume behind a link `..data`. Only their pod sees them, at any mode.
    private static boolean isVolumeOfPod(Path folder) {
        return Files.isSymbolicLink(folder.resolve("..data"));
    }

    /// Containers get Docker's secrets and Kubernetes' `subPath` as mounts of one file. The container's users are not
    /// the machine's, and the folders that protect the file on the machine cannot be seen.
    ///
    /// @param mounts the lines of the kernel's table: the source, the mount point with escaped spaces, and more
    static boolean isMountPoint(Path file, List<String> mounts) {
        var escaped = file.toString().replace(" ", "\\040");
        return mounts.stream()
                .map(line -> line.split(" ", 3))
                .anyMatch(fields -> fields.length == 3 && fields[1].equals(escaped));
    }

    /// Only Linux has the table. Its names need not be valid UTF-8, which `readAllLines` would refuse.
    private static List<String> mounts() throws IOException {
        return Files.isReadable(MOUNTS)
                ? new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
                        .lines()
                        .toList()
                : List.of();
    }

    static boolean isReadableByAll(Path file) {
        try {
            var real = file.toRealPath();
            for (var folder = real.getParent(); folder != null; folder = folder.getParent()) {
                if (isVolumeOfPod(folder)
                        || !Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                    return false;
                }
            }
            return Files.getPosixFilePermissions(real).contains(PosixFilePermission.OTHERS_READ)
                    && !isMountPoint(real, mounts());
        } catch (IOException | UnsupportedOperationException e) {
            // The file is missing or was a pipe, or its file system has no such permissions.
            return false;
        }
    }
}
