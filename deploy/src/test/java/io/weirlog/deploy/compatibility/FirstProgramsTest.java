package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;

/// The same for the first release. No other test needs its build: only its own client and commands show that a node
/// still understands what they send.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
class FirstProgramsTest extends ProgramsTest {
    @Override
    Released release() {
        return Released.V0_1_0;
    }
}
