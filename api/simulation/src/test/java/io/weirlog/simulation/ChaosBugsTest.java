package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
