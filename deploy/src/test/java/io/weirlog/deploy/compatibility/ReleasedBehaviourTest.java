package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.BehaviourPrograms.ALONE;
import static io.weirlog.deploy.compatibility.BehaviourPrograms.CLIENTS;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.compatibility.BehaviourDifference.Cause;
import io.weirlog.deploy.compatibility.BehaviourPrograms.Using;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The part of [BehaviourTest] that needs the releases themselves.
@Timeout(1_500)
@Tag("long")
@Needs({Tool.RELEASED_VERSION, Tool.PYTHON_GRPC, Tool.NODE_LIBRARY, Tool.KAFKA_JS})
class ReleasedBehaviourTest {
    @TempDir
    private Path folder;

    /// The release must repeat its results, so that no edit of a program or a value can hide a change.
    ///
    /// `-Dweirlog.released.data=anew` records those of the latest release instead, and of any that has none.
    @ParameterizedTest
    @EnumSource
    void ownLibrariesOnItsNodeAndOnTodays(Released release) throws Exception {
        var recorded = new RecordedBehaviour(release);
        boolean recording = Released.LATEST.isKeptAnew();
        assumeTrue(!recording || release == Released.LATEST || !Files.exists(recorded.file()), "it keeps its results");
        var programs = new BehaviourPrograms(release, Using.RELEASE, folder);
        var own = programs.runOn(BehaviourNode.of(release));
        own.read(programs.runAlone().lines());
        if (recording) {
            Files.write(recorded.file(), own.lines());
            return;
        }
        recorded.assertRepeated(CLIENTS, own, _ -> false);
        recorded.assertRepeated(ALONE, own, _ -> false);

        var today = programs.runOn(BehaviourNode.upgraded(release, true));
        recorded.assertRepeated(CLIENTS, today, difference -> difference.cause() != Cause.CLIENT);
    }
}
