package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.BehaviourPrograms.ALONE;
import static io.weirlog.deploy.compatibility.BehaviourPrograms.CLIENTS;
import static io.weirlog.deploy.compatibility.RecordedBehaviour.assertRepeated;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.compatibility.BehaviourDifference.Cause;
import io.weirlog.deploy.compatibility.BehaviourPrograms.Using;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Programs that rely on defaults get the same results with today's node, libraries and commands as with those of the
/// latest release. [BehaviourDifference] lists the exceptions, and [ReleasedBehaviourTest] records the results.
@Timeout(300)
@Tag("slow")
@Tag("side-by-side")
@Needs({Tool.PYTHON_GRPC, Tool.NODE_LIBRARY, Tool.KAFKA_JS})
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class BehaviourTest {
    @TempDir
    private Path folder;

    @Test
    void newCluster() throws Exception {
        assertRepeated(CLIENTS, programs().runOn(BehaviourNode.today(List.of())), _ -> true);
    }

    @Test
    void withoutCluster() throws Exception {
        assertRepeated(ALONE, programs().runAlone(), _ -> true);
    }

    @Test
    void upgradedClusterAtItsOwnLevel() throws Exception {
        assertRepeated(CLIENTS, programs().runOn(BehaviourNode.upgraded(false)), cause -> cause != Cause.NEWEST_LEVEL);
    }

    @Test
    void upgradedClusterAtTheNewestLevel() throws Exception {
        assertRepeated(CLIENTS, programs().runOn(BehaviourNode.upgraded(true)), _ -> true);
    }

    private BehaviourPrograms programs() throws IOException, InterruptedException {
        return new BehaviourPrograms(Using.TODAY, folder);
    }
}
