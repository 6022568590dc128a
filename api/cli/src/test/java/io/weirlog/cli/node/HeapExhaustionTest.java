package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HeapExhaustionTest {
    @Test
    void onlyALackOfHeapEndsTheNodeEvenIfItsLogIsOff() {
        var ends = new AtomicInteger();
        var context = new LoggerContext();
        context.addTurboFilter(new HeapExhaustion(ends::incrementAndGet));
        var log = context.getLogger("any");
        log.setLevel(Level.OFF);
        log.error("failed", new OutOfMemoryError("Cannot reserve 4096 bytes of direct buffer memory"));
        log.error("failed", new OutOfMemoryError("unable to create native thread"));
        log.error("failed", new IllegalStateException("Java heap space"));
        assertEquals(0, ends.get());
        log.error("failed", new OutOfMemoryError("Java heap space"));
        log.warn("{} failed", "it", new CompletionException(new OutOfMemoryError("Java heap space")));
        assertEquals(2, ends.get());
    }
}
