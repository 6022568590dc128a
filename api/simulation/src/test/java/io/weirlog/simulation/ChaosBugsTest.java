package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.replication.core.Bug;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosBugsTest {
    @Test
    void allPatchesApplyAndGiveValidClasses(@TempDir Path folder) throws IOException {
        var path = folder.resolve("bugs.jar");
        ChaosBugs.write(path);
        try (var jar = new JarFile(path.toFile())) {
            for (var entry : Collections.list(jar.entries())) {
                var bytes = jar.getInputStream(entry).readAllBytes();
                assertEquals(List.of(), ClassFile.of().verify(bytes), entry.getName());
            }
        }
    }

    @Test
    void aPatchOfAMissingMethodFails() throws IOException {
        var patch = new Patch.Skip(BugInForce.class.getName(), "renamed");
        try (var file = BugInForce.class.getResourceAsStream("BugInForce.class")) {
            var bytes = file.readAllBytes();
            var failure = assertThrows(IllegalStateException.class, () -> patch.apply(bytes, Bug.PAUSE_IGNORED));
            assertTrue(failure.toString().contains("renamed"), failure::toString);
        }
    }
}
