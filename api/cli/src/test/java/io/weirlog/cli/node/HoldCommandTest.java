package io.weirlog.cli.node;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.Console;
import io.weirlog.fixture.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HoldCommandTest {
    @Test
    void aHeldNodeIsAliveAndUnreadyUntilTheFileIsGone(@TempDir Path folder) throws Exception {
        var file = Files.createFile(folder.resolve("hold"));
        int port = FreePorts.next();
        var hold = CompletableFuture.supplyAsync(
                () -> Console.run("kubernetes", "hold", "--host=127.0.0.1", "--port=" + port, file.toString()));
        await(
                "the port",
                () -> Console.run("probe", "--alive", "--http-port=" + port).code() == 0);
        assertEquals(
                new Console(1, "the node is held for maintenance\n", ""), Console.run("probe", "--http-port=" + port));
        Files.delete(file);
        assertEquals(0, hold.get(1, TimeUnit.MINUTES).code());
    }
}
