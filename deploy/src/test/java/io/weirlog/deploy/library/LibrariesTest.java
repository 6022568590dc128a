package io.weirlog.deploy.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Installs each library outside the checkout, runs the snippets of its page with that copy, and runs its own tests,
/// which include bad input.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
class LibrariesTest {
    private static final String PYTHON = "PYTHONPATH=site /usr/bin/python3 -u ";

    @TempDir
    private Path folder;

    @AutoClose
    private LibraryNodes nodes;

    private Installation installation;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        nodes = new LibraryNodes(folder);
        nodes.start();
        installation = new Installation(folder, nodes.environment());
    }

    @Test
    @Needs({Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC, Tool.PYTHON_BUILD, Tool.GIT})
    void python() throws Exception {
        installation.installPython();
        runSnippets("docs/guides/python.md", "python", PYTHON, "snippet.py");
        runSnippets("README.md", "python", PYTHON, "snippet.py");
        runSnippets("docs/guides/groups.md", "python", PYTHON, "snippet.py");
        runSnippets("docs/guides/transactions.md", "python", PYTHON, "snippet.py");
        var tests = installation.run(PYTHON + "-m unittest discover -v -s \"$ROOT/api/python/tests\"");
        assertTrue(tests.contains("OK"), () -> String.join("\n", tests));

        // The example's own stubs are in a package named weirlog too.
        var stored = installation.run("\"$ROOT/api/examples/python/build\" shop && cd shop && echo ann a pen"
                + " | WEIRLOG_TARGET=$WEIRLOG_TEST_ADDRESS PYTHONPATH=../site /usr/bin/python3 shop.py produce orders");
        assertTrue(stored.contains("stored ann a pen"), stored::toString);
    }

    @Test
    @Needs({Tool.NODE_LIBRARY, Tool.GIT})
    void node() throws Exception {
        installation.installNode();
        assertEquals(List.of("function"), installation.run("node -p \"typeof require('weirlog').WeirlogError\""));

        runSnippets("docs/guides/node.md", "js", "node ", "snippet.mjs");
        installation.run("npm test --prefix \"$ROOT/api/node\"");
    }

    /// Each snippet is a whole program. One that runs "until Ctrl-C" gets a signal after its first line of output.
    private void runSnippets(String page, String language, String interpreter, String file) throws Exception {
        var snippets = Pattern.compile("(?ms)^```" + language + "\n(.*?)^```")
                .matcher(Files.readString(Repository.ROOT.resolve(page)))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertFalse(snippets.isEmpty(), page);
        for (var snippet : snippets) {
            Files.writeString(folder.resolve(file), nodes.adapt(snippet));
            try (var program = installation.launch("exec env " + interpreter + file)) {
                if (snippet.contains("until Ctrl-C")) {
                    program.line(_ -> true);
                    program.terminate();
                }
                assertEquals(0, program.exitCode(), () -> snippet + program.output());
                assertFalse(program.output().contains("Traceback"), () -> snippet + program.output());
            }
        }
    }
}
