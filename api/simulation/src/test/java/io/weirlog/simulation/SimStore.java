package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// The object store of a run. It fails, stalls, returns wrong bytes, and completes calls after they have failed.
final class SimStore implements ObjectStore {

    static final String MARKER = SimArchive.PREFIX + "/cluster";
    static final String CHECKPOINTS = SimArchive.PREFIX + "/checkpoints/";

    private static final List<FaultyStore.Fault> FAULTS = List.of(FaultyStore.Fault.values());

    /// The same objects without faults, for the oracle.
    final FaultyStore sound = new FaultyStore();

    private final SimWorld world;
    private final Random random;
    private final NeededObjects needed;
    private final Map<Fault, Long> untilMicros = new EnumMap<>(Fault.class);
    private final Set<String> attempted = new HashSet<>();
    private final Set<String> confirmed = new HashSet<>();

    SimStore(SimWorld world, NeededObjects needed) {
        this.world = world;
        this.random = world.random("store");
        this.needed = needed;
        sound.objects().put(MARKER, new byte[1]);
    }

    void suffer(Fault trouble, long micros) {

        world.say(() -> "store: " + trouble + " for " + micros / 1000 + " ms");
        untilMicros.merge(trouble, world.nowMicros() + micros, Math::max);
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

    /// Whether the object exists, and its writer has learned that.
    boolean holds(String key) {
        return confirmed.contains(key) && sound.objects().containsKey(key);
    }

    @Override
    public void put(String key, Body body) throws IOException {
        check(attempted.add(key), "A3: %s is written twice", key);
        world.note(key, body.sizeBytes(), 0, 0);
        faulty(() -> {
            sound.put(key, body);
            return confirmed.add(key);
        });
    }

    @Override
    public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
        var object = sound.objects().get(key);
        if (object == null || !has(Fault.STORE_GARBLED) || random.nextBoolean()) {
            return faulty(() -> sound.get(key, position, bytesMax, sink));
        }
        world.tookEffect(Fault.STORE_GARBLED);
        var wrong = new FaultyStore();
        var at = (int) (position + random.nextLong(Math.min(bytesMax, object.length - position)));
        if (random.nextBoolean()) {
            var flipped = object.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            wrong.objects().put(key, flipped);
        } else if (random.nextBoolean()) {
            wrong.objects().put(key, Arrays.copyOf(object, at));
        }
        return wrong.get(key, position, bytesMax, sink);
    }

    @Override
    public Page list(String folder, Optional<String> token) throws IOException {
        return faulty(() -> sound.list(folder, token));
    }

    @Override
    public void delete(String key) throws IOException {
        needed.deleting(key);
        faulty(() -> {
            sound.delete(key);
            return true;
        });
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    private <T> T faulty(Request<T> request) throws IOException {
        if (SimHost.running() instanceof SimLife life) {
            life.checkAlive();
            life.sleep(delayMicros());
        }
        sound.inject(this::faultOf);
        try {
            return request.send();
        } finally {
            sound.calm();
        }
    }

    private FaultyStore.Fault faultOf(FaultyStore.Call call, String key) {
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
                world.after(random.nextInt(2_000_000), sound::completeLate);
            }
        }
        return fault;
    }
}
