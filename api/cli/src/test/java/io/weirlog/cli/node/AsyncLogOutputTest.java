package io.weirlog.cli.node;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AsyncLogOutputTest {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private final AsyncLogOutput output = new AsyncLogOutput(new OutputStream() {
        @Override
        public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            thawed.join();
            written.write(bytes, offset, length);
        }
    });

    @Test
    void aBlockedOutputHoldsNoCallerAndKeepsTheFirstLinesInOrder() throws Exception {
        var lineBytes = 1 << 10;
        var kept = new StringBuilder();
        for (var number = 0; number < 2 * AsyncLogOutput.BACKLOG_BYTES_MAX / lineBytes; number++) {
            var line = number + " ".repeat(lineBytes - Integer.toString(number).length());
            output.write(line.getBytes(UTF_8));
            if (kept.length() < AsyncLogOutput.BACKLOG_BYTES_MAX) {
                kept.append(line);
            }
        }
        assertEquals(0, written.size());

        thawed.complete(null);
        await(() -> written.size() >= kept.length());
        output.write("next".getBytes(UTF_8));
        await(() -> written.size() > kept.length());
        assertEquals(kept + "next", written.toString(UTF_8));
    }

    /// Shutdown hooks run at the same time, so a node logs its stop after the drain.
    @Test
    void aLineAfterTheDrainWaitsForASlowOutput() throws Exception {
        output.drain();
        var _ = thawed.completeOnTimeout(null, 250, TimeUnit.MILLISECONDS);
        output.write("stopped".getBytes(UTF_8));
        assertEquals("stopped", written.toString(UTF_8));
    }
}
