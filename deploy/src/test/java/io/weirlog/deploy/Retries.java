package io.weirlog.deploy;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Waits for an answer through the failed calls that a fault causes.
public final class Retries {
    private static final Duration MAX = Duration.ofSeconds(60);

    private Retries() {}

    public static void eventually(String what, BooleanSupplier condition) {
        eventually(what, MAX, condition);
    }

    public static void eventually(String what, Duration max, BooleanSupplier condition) {
        repeat(what, max, condition::getAsBoolean, holds -> holds);
    }

    /// Repeats a call until its result is as wanted, and returns that result.
    public static <T> T eventually(Supplier<T> call, Predicate<T> isWanted) {
        return repeat("the wanted result", MAX, call, isWanted);
    }

    private static <T> T repeat(String what, Duration max, Supplier<T> call, Predicate<T> isWanted) {
        var wanted = new ArrayList<T>();
        var last = new AtomicReference<Object>();
        await(() -> what + "; the last result is " + last, max, () -> {
            try {
                var result = call.get();
                last.set(result);
                return isWanted.test(result) && wanted.add(result);
            } catch (WeirlogException e) {
                last.set(e);
                return false;
            }
        });
        return wanted.getFirst();
    }
}
