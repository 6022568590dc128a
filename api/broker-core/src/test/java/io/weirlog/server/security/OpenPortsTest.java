package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenPortsTest {
    @ParameterizedTest
    @CsvSource({"127.0.0.1, off, false", "0.0.0.0, off, true", "0.0.0.0, observe, true", "0.0.0.0, on, false"})
    void aPortThatIsOpenToOtherMachinesIsNamed(String host, String mode, boolean named, @TempDir Path folder) {
        var sources = ConfigSources.NONE
                .withFlag(NodeKeys.DATA_DIR, folder.toString())
                .withFlag(NodeKeys.CLIENT_HOST, host)
                .withFlag(SecurityKeys.AUTH_SUPER_USERS, "ann")
                .withFlag(SecurityKeys.AUTH_MODE, mode);
        var config = ((ConfigResult.Valid) NodeConfigLoader.load(sources)).config();
        assertEquals(named, OpenPorts.notices(config).stream().anyMatch(text -> text.contains("auth.mode is not on")));
    }
}
