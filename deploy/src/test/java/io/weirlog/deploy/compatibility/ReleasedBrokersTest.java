package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Today's libraries pass the latest release's conformance kit, which runs three nodes of that release.
@Tag("long")
@Tag("side-by-side")
@Needs({Tool.RELEASED_VERSION, Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class ReleasedBrokersTest {
    private static final long DEADLINE_SECONDS = 300;

    @Test
    void allThreeLibrariesPass() throws InterruptedException {
        var kit = Run.weirlogBuilder(
                "conformance",
                "run",
                "--driver=python=/usr/bin/python3 api/conformance/drivers/python_driver.py",
                "--driver=node=node api/conformance/drivers/node_driver.js",
                "--driver=java=env WEIRLOG_HOME=\"$PWD/deploy/target/weirlog\" ./weirlog conformance driver");
        kit.command().addAll(0, Released.LATEST.prefix());
        try (var run = Run.of(kit.directory(Repository.ROOT.toFile()))) {
            run.success(DEADLINE_SECONDS).forEach(System.out::println);
        }
    }
}
