package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.server.security.Admission;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RequestPermitsTest {
    private static final Admission ANN = new Admission.User("ann");
    private static final int SHARE = RequestPermits.REQUESTS_MAX / 2;

    private static List<CompletableFuture<HttpService.Entry>> enter(RequestPermits permits, int count) {
        return Stream.generate(() -> permits.enter(ANN)).limit(count).toList();
    }

    private static void leave(CompletableFuture<HttpService.Entry> entry) {
        assertInstanceOf(HttpService.Room.class, entry.resultNow()).leave().run();
    }

    private static int status(CompletableFuture<HttpService.Entry> entry) {
        return assertInstanceOf(HttpService.Refusal.class, entry.join())
                .answer()
                .status();
    }

    @Test
    void aUsersRequestsWaitInOrderAndHoldUpNobodyElse() {
        var permits = new RequestPermits(HttpAnswer::of, Duration.ofHours(1));
        var entries = enter(permits, SHARE + RequestPermits.WAITING_MAX);
        assertEquals(429, status(permits.enter(ANN)));
        leave(permits.enter(new Admission.User("bob")));
        for (int i = 0; i < entries.size(); i++) {
            assertFalse(i + SHARE < entries.size() && entries.get(i + SHARE).isDone());
            leave(entries.get(i));
        }
        enter(permits, SHARE).forEach(RequestPermitsTest::leave);
    }

    @Test
    void aWaitThatTimesOutKeepsNoPermit() {
        var permits = new RequestPermits(HttpAnswer::of, Duration.ofMillis(1));
        var served = enter(permits, SHARE);
        assertEquals(429, status(permits.enter(ANN)));
        served.forEach(RequestPermitsTest::leave);
        enter(permits, SHARE).forEach(RequestPermitsTest::leave);
    }
}
