package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.fixture.Await;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.CommonMemory;
import io.weirlog.server.request.RequestMemory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HttpMemoryTest {
    private static final int MIB = 1 << 20;

    private static HttpAnswer ask(HttpMemory memory, int address, int workBytes, int answerBytes)
            throws UnknownHostException {
        return ask(memory, address, Optional.empty(), workBytes, answerBytes);
    }

    private static HttpAnswer ask(HttpMemory memory, int address, Optional<String> user, int workBytes, int answerBytes)
            throws UnknownHostException {
        var peer = new InetSocketAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) address}), 1);
        return memory.serve(ClientIdentity.at("http", Optional.of(peer)), user, account -> {
            account.take(workBytes, workBytes / 4);
            return new HttpAnswer(200, "text/plain", ByteString.copyFrom(new byte[answerBytes]), Map.of());
        });
    }

    private static HttpMemory memory(long bytesMax, long share, Duration waitMax) {
        return new HttpMemory(new RequestMemory(bytesMax, share), new RequestMemory(bytesMax, share), waitMax);
    }

    @Test
    void unreadAnswersCountAndOnlyTwoRequestsExceedTheLimit() throws Exception {
        var memory = memory(3 * MIB, 2 * MIB, Duration.ZERO);
        var first = ask(memory, 1, 100 * MIB, 2 * MIB);
        assertEquals(2 * MIB, memory.bytesInUse());
        var overdrawn = ask(memory, 1, MIB, MIB);
        assertEquals(429, ask(memory, 1, MIB, 0).status(), "the address has its share");
        assertEquals(200, ask(memory, 2, MIB, 0).status(), "another has room");
        var second = ask(memory, 2, 2 * MIB, 2 * MIB);
        assertEquals(429, ask(memory, 3, 2 * MIB, 0).status(), "the node has none");
        assertEquals(200, ask(memory, 1, 1_000, 1_000).status(), "small requests pass");
        var changed = ask(memory, 1, 0, MIB);
        assertEquals(6 * MIB, memory.bytesInUse());
        for (var answer : List.of(first, overdrawn, second, changed)) {
            assertEquals(200, answer.status());
            answer.sent().run();
        }
        assertEquals(0, memory.bytesInUse());
    }

    @Test
    void aUserWhoReadsNoAnswersStarvesNobodyElse() throws Exception {
        var memory = memory(3 * MIB, 2 * MIB, Duration.ZERO);
        for (int i = 0; i < 10; i++) {
            ask(memory, 1 + i % 3, Optional.of("ann"), MIB, MIB);
        }
        assertEquals(4 * MIB, memory.bytesInUse());
        assertEquals(200, ask(memory, 1, Optional.of("bob"), 100 * MIB, 0).status());
    }

    @Test
    void aRequestWaitsUnlessItHoldsTooMuch() throws Exception {
        var memory = memory(MIB, MIB, Duration.ofHours(1));
        var unread = ask(memory, 1, 2 * MIB, 2 * MIB);
        var waiting = new FutureTask<>(() -> ask(memory, 1, 4 * MIB, 0));
        var thread = Thread.ofPlatform().start(waiting);
        Await.await("it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
        assertEquals(429, ask(memory, 1, 4 * MIB, 0).status());
        unread.sent().run();
        assertEquals(200, waiting.get().status());
        assertEquals(0, memory.bytesInUse());
    }

    @Test
    void aWaitingRequestGetsTheMemoryThatAnotherPoolReturns() throws Exception {
        var common = new CommonMemory(8 * MIB);
        var other = new RequestMemory(8 * MIB, 8 * MIB, 0, common);
        var memory = new HttpMemory(
                new RequestMemory(4 * MIB, 4 * MIB, 0, common), new RequestMemory(MIB, MIB), Duration.ofHours(1));
        other.take(Optional.empty(), 8 * MIB);
        ask(memory, 1, MIB, MIB);
        var waiting = new FutureTask<>(() -> ask(memory, 1, MIB, 0));
        var thread = Thread.ofVirtual().start(waiting);
        Await.await("it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
        other.release(Optional.empty(), 8 * MIB);
        assertEquals(200, waiting.get().status());
    }
}
