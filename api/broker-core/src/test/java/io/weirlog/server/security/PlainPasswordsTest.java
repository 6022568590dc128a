package io.weirlog.server.security;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PlainPasswordsTest {
    @Test
    void simultaneousFirstLoginsShareOneDerivation() throws Exception {
        var mechanism = ScramMechanism.SCRAM_SHA_256;
        var image = AccessImage.EMPTY.evolve(new AccessEvent.UserChanged(
                new UserCredentials("ann", Map.of(mechanism, ScramClient.credential(mechanism, "pencil")))));
        var work = new LoginLimiter("password", 1);
        var derivations = new AtomicInteger();
        var plain = new PlainPasswords(new KnownPasswords(() -> image), work, (keys, password, salt, iterations) -> {
            derivations.incrementAndGet();
            return keys.salted(password, salt, iterations);
        });
        var logins = Stream.generate(() -> new FutureTask<>(() -> plain.check("ann", "pencil".toCharArray())))
                .limit(3)
                .toList();
        // The test holds the only permit until every login has missed the cache and waits.
        var _ = work.run(() -> {
            List<Thread> threads =
                    logins.stream().map(Thread.ofPlatform()::start).toList();
            await(() -> threads.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));
            return true;
        });
        for (var login : logins) {
            assertEquals("ann", login.get().user().name());
        }
        assertEquals(1, derivations.get());
    }
}
