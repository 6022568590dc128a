package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;

/// Runs the programs of version 0.4.0.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
class FourthProgramsTest extends ProgramsTest {
    @Override
    Released release() {
        return Released.V0_4_0;
    }
}
