package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.BehaviourPrograms.ALONE;
import static io.weirlog.deploy.compatibility.BehaviourPrograms.CLIENTS;
import static io.weirlog.deploy.compatibility.RecordedBehaviour.assertRepeated;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.compatibility.BehaviourDifference.Cause;
import io.weirlog.deploy.compatibility.BehaviourPrograms.Using;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The part of [BehaviourTest] that needs the release itself.
@Timeout(1_500)
@Tag("long")
@Needs({Tool.RELEASED_VERSION, Tool.PYTHON_GRPC, Tool.NODE_LIBRARY, Tool.KAFKA_JS})
class ReleasedBehaviourTest {
    @TempDir
    private Path folder;

    /// The release must repeat its results, so that no edit of a program or a value can hide a change.
    ///
    /// `-Dweirlog.released.data=anew` records them instead.
    @Test
    void ownLibrariesOnItsNodeAndOnTodays() throws Exception {
        var programs = new BehaviourPrograms(Using.RELEASE, folder);
        var own = programs.runOn(BehaviourNode.released());
        own.read(programs.runAlone().lines());
        if (Released.LATEST.isKeptAnew()) {
            Files.write(RecordedBehaviour.FILE, own.lines());
            return;
        }
        assertRepeated(CLIENTS, own, _ -> false);
        assertRepeated(ALONE, own, _ -> false);

        var today = programs.runOn(BehaviourNode.upgraded(true));
        assertRepeated(CLIENTS, today, cause -> cause != Cause.CLIENT);
    }
}
