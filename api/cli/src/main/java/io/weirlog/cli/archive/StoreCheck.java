package io.weirlog.cli.archive;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/// Tries each operation that the archive needs on one object of its own, and validates the answers.
final class StoreCheck {
    private static final int OBJECT_BYTES = 1 << 20;
    private static final int RANGE_BYTES = 1000;

    private final ObjectStore store;

    /// The suffix gives the object the storage class of records.
    private final String key = "check-" + UUID.randomUUID() + ".records";

    private final byte[] content = new byte[OBJECT_BYTES];
    private final List<Step> steps = new ArrayList<>();

    record Step(String name, Duration time, Optional<String> problem) {}

    private interface Attempt {
        void run() throws IOException;
    }

    private StoreCheck(ObjectStore store) {
        this.store = store;
        ThreadLocalRandom.current().nextBytes(content);
    }

    static List<Step> run(ObjectStore store) {
        return new StoreCheck(store).run();
    }

    private List<Step> run() {
        if (step("write", () -> store.put(key, ObjectStore.Body.of(content)))) {
            step("read", () -> compare(store.readAll(key, OBJECT_BYTES), 0, OBJECT_BYTES));
            step("read a range", () -> compare(store.read(key, RANGE_BYTES, RANGE_BYTES), RANGE_BYTES, RANGE_BYTES));
            step("list", this::list);
            if (step("delete", () -> store.delete(key))) {
                step("read a missing object", this::readMissing);
            }
        }
        return steps;
    }

    private boolean step(String name, Attempt attempt) {
        long startNanos = System.nanoTime();
        var problem = Optional.<String>empty();
        try {
            attempt.run();
        } catch (IOException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        steps.add(new Step(name, Duration.ofNanos(System.nanoTime() - startNanos), problem));
        return problem.isEmpty();
    }

    private void compare(byte[] read, int position, int bytes) throws IOException {
        if (!Arrays.equals(read, 0, read.length, content, position, position + bytes)) {
            throw new IOException("the store returned bytes that differ from those written");
        }
    }

    private void list() throws IOException {
        var entry = new ObjectStore.Entry(key, OBJECT_BYTES);
        var page = store.list("", Optional.empty());
        while (!page.objects().contains(entry)) {
            if (page.next().isEmpty()) {
                throw new IOException("the listing lacks an object that was just written");
            }
            page = store.list("", page.next());
        }
    }

    private void readMissing() throws IOException {
        try {
            store.read(key, 0, 1);
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.MISSING) {
                return;
            }
            throw e;
        }
        throw new IOException("the store still returns an object that was deleted");
    }
}
