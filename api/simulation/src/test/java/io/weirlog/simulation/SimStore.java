package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/// The object store of a run. It fails, stalls, returns wrong bytes, hides objects, and completes calls after they
/// have failed.
final class SimStore implements ObjectStore {

    private static final String MARKER = SimArchive.PREFIX + "/cluster";

    private static final List<FaultyStore.Fault> FAULTS = List.of(FaultyStore.Fault.values());

    /// The same objects without faults, for the oracle.
    final FaultyStore sound = new FaultyStore();

    /// Every object that was ever stored.
    final FaultyStore ever = new FaultyStore();

    /// The wall time by which each key's content was complete.
    final Map<String, Long> sentMillis = new HashMap<>();

    final NeededObjects needed = new NeededObjects();
    final LivingHistories living = new LivingHistories(this);
    private final SimWorld world;
    private final Random random;

    private final Map<Fault, Long> untilMicros = new EnumMap<>(Fault.class);
    private final Set<String> attempted = new HashSet<>();
    private final Set<String> confirmed = new HashSet<>();

    private Predicate<String> refused = _ -> false;

    SimStore(SimWorld world) {
        this.world = world;
        this.random = world.random("store");

        sound.objects().put(MARKER, new byte[1]);
    }

    /// Returns another store with the objects of this moment.
    SimStore copy() {
        var copy = new SimStore(world);
        copy.sound.objects().putAll(sound.objects());
        copy.ever.objects().putAll(ever.objects());
        copy.sentMillis.putAll(sentMillis);
        return copy;
    }

    void suffer(Fault trouble, long micros) {

        world.say(() -> "store: " + trouble + " for " + micros / 1000 + " ms");
        untilMicros.merge(trouble, world.nowMicros() + micros, Math::max);
    }

    void refusePuts(Predicate<String> keys) {
        refused = keys;
    }

    private boolean hides(String key) {
        var isHidden = has(Fault.STORE_HIDING)
                && ArchiveKey.parse(key)
                        .filter(name -> (name.random() + untilMicros.getOrDefault(Fault.STORE_HIDING, 0L)) % 3 == 0)
                        .isPresent();
        if (isHidden) {
            world.tookEffect(Fault.STORE_HIDING);
        }
        return isHidden;
    }

    void calm() {
        untilMicros.clear();
    }

    private boolean has(Fault trouble) {
        return world.nowMicros() < untilMicros.getOrDefault(trouble, 0L);
    }

    private long delayMicros() {
        if (has(Fault.STORE_STALL)) {
            world.tookEffect(Fault.STORE_STALL);
            return random.nextInt(900_000);
        }
        return 100L + random.nextInt(random.nextInt(16) == 0 ? 60_000 : 3_000);
    }

    /// Whether the object exists, and its writer or a listing has shown that.
    boolean holds(String key) {
        return confirmed.contains(key) && sound.objects().containsKey(key);
    }

    @Override
    public void put(String key, Body body) throws IOException {
        check(attempted.add(key) || isMark(key), "A3: %s is written twice", key);
        sentMillis.put(key, SimNode.FIRST_WALL_MILLIS + world.nowMillis());
        world.note(key, body.sizeBytes(), 0, 0);
        faulty(() -> {
            try {
                sound.put(key, body);
            } finally {
                Optional.ofNullable(sound.objects().get(key))
                        .ifPresent(bytes -> ever.objects().put(key, bytes));
            }
            return confirmed.add(key);
        });
    }

    @Override
    public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
        var object = sound.objects().get(key);
        if (object == null || !has(Fault.STORE_GARBLED) || random.nextBoolean()) {
            return faulty(() -> (hides(key) ? new FaultyStore() : sound).get(key, position, bytesMax, sink));
        }
        world.tookEffect(Fault.STORE_GARBLED);
        var wrong = new FaultyStore();
        var at = (int) (position + random.nextLong(Math.min(bytesMax, object.length - position)));
        if (random.nextBoolean()) {
            wrong.objects().put(key, flipped(object, at, random));
        } else if (random.nextBoolean()) {
            wrong.objects().put(key, Arrays.copyOf(object, at));
        }
        return wrong.get(key, position, bytesMax, sink);
    }

    @Override
    public Page list(String folder, Optional<String> token) throws IOException {
        var page = faulty(() -> sound.list(folder, token));
        page.objects().forEach(each -> confirmed.add(each.key()));
        return new Page(
                page.objects().stream().filter(each -> !hides(each.key())).toList(), page.folders(), page.next());
    }

    @Override
    public void delete(String key) throws IOException {
        needed.deleting(key);
        living.deleting(key);
        faulty(() -> {
            sound.delete(key);
            return true;
        });
    }

    static byte[] flipped(byte[] bytes, int at, Random random) {
        var flipped = bytes.clone();
        flipped[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return flipped;
    }

    /// A repeated claim or restore writes its mark again.
    private static boolean isMark(String key) {
        return key.endsWith("/cluster") || key.contains("/restored-by/") || key.contains("/restored-from/");
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    private <T> T faulty(Request<T> request) throws IOException {
        if (SimHost.running() instanceof SimLife life) {
            life.checkAlive();
            life.sleep(delayMicros());
        }
        // Only this call gets a fault. Other events run while a put waits for its body, and the oracles read then too.
        sound.inject((call, key) -> {
            sound.calm();
            return faultOf(call, key);
        });
        try {
            return request.send();
        } finally {
            sound.calm();
        }
    }

    private FaultyStore.Fault faultOf(FaultyStore.Call call, String key) {
        if (call == FaultyStore.Call.PUT && refused.test(key)) {
            return FaultyStore.Fault.REFUSED;
        }
        var fault = has(Fault.STORE_OUTAGE)
                ? FaultyStore.Fault.UNAVAILABLE
                : has(Fault.STORE_FLAKY) && random.nextInt(3) == 0
                        ? FAULTS.get(random.nextInt(FAULTS.size()))
                        : FaultyStore.Fault.NONE;
        if (fault != FaultyStore.Fault.NONE) {
            world.tookEffect(has(Fault.STORE_OUTAGE) ? Fault.STORE_OUTAGE : Fault.STORE_FLAKY);
        }
        if (call == FaultyStore.Call.PUT || call == FaultyStore.Call.DELETE) {
            world.count("store: " + call + " with fault " + fault);
            world.say(() -> "store: " + call + " " + key + " with fault " + fault);
            if (fault == FaultyStore.Fault.LATE) {
                world.after(random.nextInt(2_000_000), () -> {
                    sound.completeLate();
                    sound.objects().forEach(ever.objects()::putIfAbsent);
                });
            }
        }
        return fault;
    }
}
