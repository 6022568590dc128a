package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The latest release's programs in Python and Node print the same with its library and with today's, as in
/// [ProgramsTest].
@Timeout(300)
@Tag("long")
@Tag("side-by-side")
class LibraryProgramsTest {
    @TempDir
    private Path folder;

    @Test
    @Needs({Tool.RELEASED_VERSION, Tool.PYTHON_GRPC})
    void python() throws Exception {
        run(Library.PYTHON);
    }

    @Test
    @Needs({Tool.RELEASED_VERSION, Tool.NODE_LIBRARY})
    void node() throws Exception {
        run(Library.NODE);
    }

    private void run(Library library) throws Exception {
        var released = library.released(folder);
        var answers = Released.LATEST.kept().resolve("program-" + library.language() + ".txt");
        for (var mode : ProgramNode.MODES) {
            try (var node = new ProgramNode(mode, folder)) {
                node.grant("libraries");
                for (var home : List.of(released, library.today())) {
                    var said = node.run(library.program(home, folder, node.address));
                    if (node.isRecording() && home.equals(released)) {
                        Files.write(answers, said);
                    }
                    assertEquals(Files.readAllLines(answers), said, home + " " + node);
                }
            }
        }
    }
}
