package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretFilesTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void openTheFolder() throws IOException {
        for (var above = folder.toRealPath().getParent(); above != null; above = above.getParent()) {
            assumeTrue(Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE));
        }
        withMode(folder, "rwxr-xr-x");
    }

    private static Path withMode(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private Path tokenIn(String name, String folderMode) throws IOException {
        var parent = withMode(Files.createDirectory(folder.resolve(name)), folderMode);
        return withMode(Files.createFile(parent.resolve("token")), "rw-r--r--");
    }

    @Test
    void aLinkIsAsOpenAsItsTarget() throws IOException {
        var open = tokenIn("open", "rwxr-xr-x");
        var closed = tokenIn("closed", "rwx------");
        assertTrue(SecretFiles.isReadableByAll(Files.createSymbolicLink(closed.resolveSibling("link"), open)));
        assertFalse(SecretFiles.isReadableByAll(Files.createSymbolicLink(open.resolveSibling("link"), closed)));
    }

    @Test
    void onlyAFileThatIsMountedByItselfBelongsToAContainer() {
        var mounts = List.of(
                "tmpfs /run/secrets/token tmpfs ro,relatime 0 0",
                "/dev/sda1 /etc/my\\040node/tls.key ext4 ro,relatime 0 0",
                "/dev/sda2 /srv ext4 rw,relatime 0 0");
        assertTrue(SecretFiles.isMountPoint(Path.of("/run/secrets/token"), mounts));
        assertTrue(SecretFiles.isMountPoint(Path.of("/etc/my node/tls.key"), mounts));
        assertFalse(SecretFiles.isMountPoint(Path.of("/srv/token"), mounts));
    }

    @Test
    void aVolumeOfKubernetesIsPrivateAtItsDefaultMode() throws IOException {
        var version = "..2026_01_02_03_04_05.678";
        tokenIn(version, "rwxr-xr-x");
        Files.createSymbolicLink(folder.resolve("..data"), Path.of(version));
        var token = Files.createSymbolicLink(folder.resolve("token"), Path.of("..data/token"));
        assertTrue(Files.exists(token));
        assertFalse(SecretFiles.isReadableByAll(token));
    }
}
