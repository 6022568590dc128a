package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.weirlog.wire.ScramKeys;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each derivation returns a new array, so the same array means that none took place.
@Timeout(60)
class ScramPasswordTest {
    private static final ScramKeys SHA_256 = new ScramKeys(32);
    private static final ScramKeys SHA_512 = new ScramKeys(64);
    private static final int LOGINS = 4;

    private final ScramPassword password = new ScramPassword("pencil".toCharArray());

    @Test
    void simultaneousAndLaterLoginsShareOneDerivation() throws Exception {
        var start = new CyclicBarrier(LOGINS);
        Callable<byte[]> login = () -> {
            start.await();
            return password.salted(SHA_256, new byte[] {1}, 4_096);
        };
        var threads = Executors.newFixedThreadPool(LOGINS);
        try {
            for (var key : threads.invokeAll(Collections.nCopies(LOGINS, login))) {
                assertSame(password.salted(SHA_256, new byte[] {1}, 4_096), key.get());
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void eachMechanismKeepsOnlyItsLatestKey() {
        var first = checked(SHA_256, 1, 2);
        checked(SHA_512, 1, 2);
        assertSame(first, checked(SHA_256, 1, 2));
        checked(SHA_256, 9, 2);
        checked(SHA_256, 9, 3);
        assertNotSame(first, checked(SHA_256, 1, 2));
    }

    private byte[] checked(ScramKeys keys, int salt, int iterations) {
        var salted = password.salted(keys, new byte[] {(byte) salt}, iterations);
        assertArrayEquals(keys.salted("pencil".toCharArray(), new byte[] {(byte) salt}, iterations), salted);
        return salted;
    }
}
