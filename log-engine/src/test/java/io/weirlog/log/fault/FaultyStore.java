package io.weirlog.log.fault;

import io.weirlog.log.store.ObjectKeys;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BiFunction;

/// An object store in memory whose calls fail as a test says. Its pages are short, so that callers must follow tokens.
public final class FaultyStore implements ObjectStore {
    public enum Call {
        PUT,
        GET,
        LIST,
        DELETE
    }

    public enum Fault {
        NONE,
        /// The call has no effect and is retriable.
        UNAVAILABLE,
        /// The call has no effect and is refused.
        REFUSED,
        /// The call fails, but a put or delete has taken effect, and a get has delivered half of its bytes.
        BROKEN,
        /// The call fails, and a put or delete takes effect at [FaultyStore#completeLate].
        LATE
    }

    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final Queue<Runnable> late = new ConcurrentLinkedQueue<>();
    private final AtomicIntegerArray calls = new AtomicIntegerArray(Call.values().length);
    private volatile BiFunction<Call, String, Fault> faults = (_, _) -> Fault.NONE;
    private volatile int pageEntriesMax = 3;

    public void listInPagesOf(int entries) {
        pageEntriesMax = entries;
    }

    /// Sets the function that gets each call with its key. It runs without a lock, so it may block to stall the call.
    public void inject(BiFunction<Call, String, Fault> decision) {
        faults = decision;
    }

    public void calm() {
        inject((_, _) -> Fault.NONE);
    }

    public void completeLate() {
        for (var change = late.poll(); change != null; change = late.poll()) {
            change.run();
        }
    }

    /// Returns the content itself, which a test may inspect and damage.
    public NavigableMap<String, byte[]> objects() {
        return objects;
    }

    @SuppressWarnings("EnumOrdinal")
    public int calls(Call call) {
        return calls.get(call.ordinal());
    }

    @Override
    public void put(String key, Body body) throws IOException {
        var fault = begin(Call.PUT, ObjectKeys.checked(key));
        var bytes = new ByteArrayOutputStream();
        body.writeTo(bytes);
        change(fault, () -> objects.put(key, bytes.toByteArray()));
    }

    @Override
    public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
        var fault = begin(Call.GET, ObjectKeys.checked(key));
        var object = objects.get(key);
        if (object == null) {
            end(fault);
            throw StoreException.missing(key);
        }
        int from = (int) Math.min(position, object.length);
        int bytes = (int) Math.min(bytesMax, object.length - from);
        try {
            sink.write(object, from, fault == Fault.NONE ? bytes : bytes / 2);
        } catch (UncheckedIOException e) {
            // The store for S3 passes on only a sink's checked exceptions, and takes any other for its own failure.
            throw new StoreException(StoreException.Kind.RETRIABLE, "the connection failed: " + e.getMessage());
        }
        end(fault);
        return bytes;
    }

    @Override
    public Page list(String folder, Optional<String> token) throws IOException {
        end(begin(Call.LIST, ObjectKeys.checkedFolder(folder)));
        var entries = new ArrayList<Entry>();
        var folders = new ArrayList<String>();
        var after = token.orElse(folder);
        while (entries.size() + folders.size() < pageEntriesMax) {
            var next = objects.higherEntry(after);
            if (next == null || !next.getKey().startsWith(folder)) {
                return new Page(entries, folders, Optional.empty());
            }
            after = next.getKey();
            int slash = after.indexOf('/', folder.length());
            if (slash < 0) {
                entries.add(new Entry(after, next.getValue().length));
            } else {
                folders.add(after.substring(0, slash + 1));
                after = folders.getLast() + Character.MAX_VALUE;
            }
        }
        return new Page(entries, folders, Optional.of(after));
    }

    @Override
    public void delete(String key) throws IOException {
        change(begin(Call.DELETE, ObjectKeys.checked(key)), () -> objects.remove(key));
    }

    @SuppressWarnings("EnumOrdinal")
    private Fault begin(Call call, String key) throws StoreException {
        calls.incrementAndGet(call.ordinal());
        var fault = faults.apply(call, key);
        return switch (fault) {
            case UNAVAILABLE -> throw new StoreException(StoreException.Kind.RETRIABLE, "the store is unavailable");
            case REFUSED -> throw new StoreException(StoreException.Kind.REFUSED, "the store denies access");
            case NONE, BROKEN, LATE -> fault;
        };
    }

    private void change(Fault fault, Runnable change) throws StoreException {
        if (fault == Fault.LATE) {
            late.add(change);
        } else {
            change.run();
        }
        end(fault);
    }

    private static void end(Fault fault) throws StoreException {
        if (fault != Fault.NONE) {
            throw new StoreException(StoreException.Kind.RETRIABLE, "the store did not answer in time");
        }
    }
}
