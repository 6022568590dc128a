package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.server.config.LoggingFormat;
import io.weirlog.server.config.RequestKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The service of systemd, and the configuration that comes with it.
class SystemdTest {
    private static final Path FOLDER = Repository.ROOT.resolve("deploy/systemd");
    private static final int FILES_BEYOND_PARTITIONS = 4_096;

    @TempDir
    private Path folder;

    private final String unit = Documents.text(FOLDER.resolve("weirlog.service"));

    private String setting(String name) {
        return Documents.match("^" + name + "=(.*)$", unit);
    }

    @Test
    void aStopHasTheTimeThatTheNodeTakes() {
        var grace = Settings.seconds(Settings.byDefault(RequestKeys.SHUTDOWN_GRACE));
        // Draining and closing come on top of the grace for open requests.
        assertTrue(Settings.seconds(setting("TimeoutStopSec")) >= 3 * grace, setting("TimeoutStopSec"));
        assertTrue(Integer.parseInt(setting("LimitNOFILE")) > 10 * FILES_BEYOND_PARTITIONS, setting("LimitNOFILE"));
    }

    @Test
    void theDocumentedUpgradeNamesTheShippedUnit() {
        var page = Documents.text(Repository.ROOT.resolve("docs/guides/upgrading.md"));
        var names = Documents.matches("`sudo systemctl (?:stop|start) (\\S+)`", page);
        assertEquals(2, names.size());
        names.forEach(name -> assertTrue(Files.exists(FOLDER.resolve(name + ".service")), name));
    }

    @Test
    void theConfigurationIsThatOfANode() {
        var config = Settings.valid(Optional.of(FOLDER.resolve("weirlog.yaml")), Map.of());
        assertEquals(Path.of("/var/lib", setting("StateDirectory")), config.dataDir());
        assertTrue(setting("ExecStart").endsWith("weirlog server --config /etc/weirlog/weirlog.yaml"));
    }

    /// The command runs as the test's own user, with the usual umask.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the command is for a node on Linux")
    void onlyItsOwnerCanReadTheDocumentedToken() throws Exception {
        var command = Repository.shellCommands(
                        Repository.ROOT.resolve("docs/guides/security.md"), "### Switching it on")
                .getFirst()
                .replaceAll("sudo |-o weirlog |/etc/weirlog/", "")
                .replace("openssl rand -hex 32", "echo token");
        try (var run = Run.shell("umask 022; " + command, folder)) {
            run.success();
        }
        var token = folder.resolve("admin-token");
        assertEquals("token\n", Documents.text(token));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
    }

    @Test
    void theCommentedLinesAreValidToo() throws Exception {
        var all = Documents.text(FOLDER.resolve("weirlog.yaml")).replaceAll("(?m)^#([a-z.]+: )", "$1");
        var config = Settings.valid(Optional.of(Files.writeString(folder.resolve("weirlog.yaml"), all)), Map.of());
        assertEquals(3, config.cluster().controllers().size());
        assertEquals(Optional.of("node-1"), config.network().advertisedHost());
        assertEquals(LoggingFormat.JSON, config.loggingFormat());
        assertEquals(9092, config.network().kafka().orElseThrow().port());
    }

    @Test
    void theMirrorHasTheProtectionsOfTheNode() {
        var protections = unit.substring(unit.indexOf("NoNewPrivileges=")).replaceAll("# mincore.*\n| mincore", "");
        assertTrue(Documents.text(FOLDER.resolve("weirlog-mirror.service")).endsWith(protections), protections);
    }

    @ParameterizedTest
    @ValueSource(strings = {"weirlog.service", "weirlog-mirror.service"})
    @Needs(Tool.SYSTEMD_ANALYZE)
    void systemdUnderstandsIt(String name) throws Exception {
        // Where the program is installed on the machine of a user.
        var file = folder.resolve(name);
        Files.writeString(file, Documents.text(FOLDER.resolve(name)).replace("/opt/weirlog/bin/weirlog", "/bin/true"));
        try (var verify = Run.of(new ProcessBuilder("systemd-analyze", "verify", "--man=no", file.toString()))) {
            verify.exitCode();
            assertTrue(verify.lines().stream().noneMatch(line -> line.contains(name)), verify::output);
        }
    }
}
