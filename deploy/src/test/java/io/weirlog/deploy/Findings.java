package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.ArrayList;
import java.util.List;

/// Collects the failed checks of a long history, so that one run shows all of them. Closing it fails if there are any.
public final class Findings implements AutoCloseable {
    private final List<Throwable> failures = new ArrayList<>();

    /// Returns whether the check has passed.
    public boolean check(Runnable check) {
        try {
            check.run();
            return true;
        } catch (AssertionError | RuntimeException e) {
            System.out.println("FAILED: " + e);
            failures.add(e);
            return false;
        }
    }

    @Override
    public void close() {
        assertAll(failures.stream().map(failure -> () -> {
            throw failure;
        }));
    }
}
