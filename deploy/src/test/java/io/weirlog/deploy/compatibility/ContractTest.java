package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stubs made from the latest release's contract say what this one understands, and the same holds of what nodes tell
/// each other and store.
@Needs({Tool.BUF, Tool.RELEASED_VERSION})
@Tag("side-by-side")
class ContractTest {
    private static final Path CONTRACT = Repository.ROOT.resolve("proto");

    @TempDir
    private Path history;

    @Test
    void nothingIsGoneOrMeansSomethingElse() throws Exception {
        assertEquals(List.of(), breaking(CONTRACT).success());
    }

    /// Otherwise a tool that compares nothing would pass.
    @Test
    void aFieldWithAnotherNumberIsFound(@TempDir Path folder) throws Exception {
        Files.copy(CONTRACT.resolve("buf.yaml"), folder.resolve("buf.yaml"));
        var sources = CONTRACT.resolve("src/main/proto");
        try (var files = Files.walk(sources)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var copy = folder.resolve(CONTRACT.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(
                        copy, Files.readString(file).replace("string client_id = 4;", "string client_id = 400;"));
            }
        }
        var run = breaking(folder);
        assertTrue(run.exitCode() != 0 && run.output().contains("client_id"), run.output());
    }

    private Run breaking(Path contract) throws InterruptedException {
        var buf = CONTRACT.resolve("node_modules/.bin/buf").toString();
        return Run.of(new ProcessBuilder(
                        buf,
                        "breaking",
                        "--against",
                        Released.LATEST.extract("proto", history).toString())
                .directory(contract.toFile()));
    }
}
