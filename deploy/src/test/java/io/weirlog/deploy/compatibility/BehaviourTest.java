package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.BehaviourPrograms.ALONE;
import static io.weirlog.deploy.compatibility.BehaviourPrograms.CLIENTS;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.behaviour.Results;
import io.weirlog.deploy.compatibility.BehaviourDifference.Cause;
import io.weirlog.deploy.compatibility.BehaviourPrograms.Using;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Programs that rely on defaults get the same results with today's node, libraries and commands as with those of their
/// release. [BehaviourDifference] lists the exceptions, and [ReleasedBehaviourTest] records the results.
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
        var programs = new BehaviourPrograms(Released.LATEST, Using.TODAY, folder);
        assertAsInEachRelease(CLIENTS, programs.runOn(BehaviourNode.today(List.of())));
    }

    @Test
    void withoutCluster() throws Exception {
        assertAsInEachRelease(ALONE, new BehaviourPrograms(Released.LATEST, Using.TODAY, folder).runAlone());
    }

    @ParameterizedTest
    @EnumSource
    void upgradedClusterAtItsOwnLevel(Released release) throws Exception {
        var results = new BehaviourPrograms(release, Using.TODAY, folder).runOn(BehaviourNode.upgraded(release, false));
        new RecordedBehaviour(release)
                .assertRepeated(
                        CLIENTS,
                        results,
                        difference -> difference.cause() != Cause.LEVEL_4 || release.featureLevel() >= 4);
    }

    @Test
    void upgradedClusterAtTheNewestLevel() throws Exception {
        var programs = new BehaviourPrograms(Released.LATEST, Using.TODAY, folder);
        assertAsInEachRelease(CLIENTS, programs.runOn(BehaviourNode.upgraded(Released.LATEST, true)));
    }

    @Test
    void optionsRestoreTheFormerResults() throws Exception {
        var recorded = new RecordedBehaviour(Released.V0_3_0);
        var programs = new BehaviourPrograms(recorded.release(), Using.RESTORING_OPTIONS, folder);
        var node = BehaviourNode.today(BehaviourDifference.restoringSettings());
        recorded.assertRepeated(CLIENTS, programs.runOn(node), BehaviourDifference::hasNoOption);
        recorded.assertRepeated(ALONE, programs.runAlone(), BehaviourDifference::hasNoOption);
    }

    /// The programs of the latest release include those of the others.
    private static void assertAsInEachRelease(List<String> programs, Results results) {
        assertAll(Stream.of(Released.values())
                .map(release -> () -> new RecordedBehaviour(release).assertRepeated(programs, results, _ -> true)));
    }
}
