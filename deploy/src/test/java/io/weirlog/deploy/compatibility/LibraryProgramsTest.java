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

/// Each release's programs in Python and Node print the same with its library and with today's, as in [ProgramsTest].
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
        for (var release : Released.LATEST.isKeptAnew() ? List.of(Released.LATEST) : Library.releases()) {
            var released = library.of(release, folder);
            var answers = release.kept().resolve("program-" + library.language() + ".txt");
            for (var mode : ProgramNode.MODES) {
                try (var node = new ProgramNode(release, mode, folder)) {
                    node.grant("libraries");
                    for (var home : List.of(released, library.today())) {
                        var said = withoutPrefetched(node.run(library.program(release, home, folder, node.address)));
                        if (node.isRecording() && home.equals(released)) {
                            Files.write(answers, said);
                        }
                        assertEquals(Files.readAllLines(answers), said, home + " " + node);
                    }
                }
            }
        }
    }

    /// Python counts a record again if it had arrived before the program paused its consumer.
    private static List<String> withoutPrefetched(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceFirst("^sent 2 received [34]$", "sent 2 received 2"))
                .toList();
    }
}
