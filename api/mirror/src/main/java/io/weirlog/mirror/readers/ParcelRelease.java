package io.weirlog.mirror.readers;

import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.restore.ParcelIds;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirrorParcels;
import io.weirlog.storage.v1.MirrorPuts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Puts the stored parcels in the order of their due times, each id once. It blocks.
///
/// The parcels go out in *waves*, and the state records the end of each. A repetition after a kill forms the same next
/// wave, so the cluster recognises its requests. The heap has about 60 bytes for each parcel, and a part of the
/// records.
///
/// An instance makes one *pass*. It keeps the parcels of topics that are still closed for a later pass. The passes
/// of a *round* try each parcel once, and store those that fail in new entries for the next round.
final class ParcelRelease {
    private static final int WAVE_BYTES = 8 << 20;

    /// A parcel counts as at least this large. So a wave has few enough requests for the cluster to remember them.
    private static final int PARCEL_BYTES_MIN = 4 << 10;

    /// Each wave may need all entries, so the records of several waves are read together.
    private static final int LOADED_BYTES = 32 << 20;

    private static final int DECODED_OVERHEAD_BYTES = 256;

    private final StateLog log;
    private final ParcelPuts puts;
    private final SortedMap<String, MirrorParcels> entries;
    private final MirrorDelays settled;
    private final Set<String> held;
    private final Set<String> only;
    private final boolean isWholeRound;

    /// The latest due time in each entry that is not removed yet.
    private final SortedMap<String, Long> lastDueMillis = new TreeMap<>();

    private MirrorPuts progress;

    private record Item(long dueMillis, long id, int bytes, String entry) {}

    ParcelRelease(StateLog log, ParcelPuts puts, List<String> closed) {
        this.log = log;
        this.puts = puts;
        var state = log.state();
        settled = ParcelEntries.delays(state, ParcelEntries.SETTLED);
        progress = ParcelEntries.delays(state, ParcelEntries.PUT).getPuts();
        int round = progress.getRound();
        entries = state.all(Kind.PARCELS);
        entries.values().removeIf(entry -> entry.getRound() != round);
        only = Set.copyOf(progress.getOnlyTopicsList());
        isWholeRound = progress.getNowMillis() == 0 && only.isEmpty() && closed.isEmpty();
        if (progress.getNowMillis() == 0) {
            progress = progress.toBuilder().addAllHeldTopics(closed).build();
        }
        held = Set.copyOf(progress.getHeldTopicsList());
    }

    /// Returns whether this pass tries all stored parcels, and so sees each failure.
    boolean isWholeRound() {
        return isWholeRound;
    }

    /// Returns the topics whose parcels wait for a later pass.
    Set<String> run() {
        var waves = ParcelEntries.chunks(remaining(), item -> Math.max(item.bytes(), PARCEL_BYTES_MIN), WAVE_BYTES);
        if (!waves.isEmpty() && progress.getNowMillis() == 0) {
            advance(List.of(), List.of());
        }
        ToLongFunction<List<Item>> heapBytes = wave -> wave.stream()
                .mapToLong(item -> item.bytes() + DECODED_OVERHEAD_BYTES)
                .sum();
        for (var some : ParcelEntries.chunks(waves, heapBytes, LOADED_BYTES)) {
            var loaded = load(some.stream().flatMap(List::stream).toList());
            for (var wave : some) {
                var failed = puts.put(
                        wave.stream()
                                .map(item -> Objects.requireNonNull(loaded.get(item.id())))
                                .toList(),
                        progress.getNowMillis());
                advance(wave, failed);
            }
        }
        log.update(this::ending);
        return held;
    }

    private Changes ending(MirrorState state) {
        var next = MirrorPuts.newBuilder().setRound(progress.getRound());
        var changes = new Changes();
        if (!held.isEmpty()) {
            return storing(
                    changes, next.addAllOnlyTopics(progress.getHeldTopicsList()).build());
        }
        entries.keySet().stream()
                .filter(name -> state.get(Kind.PARCELS, name).isPresent())
                .forEach(name -> changes.remove(Kind.PARCELS, name));
        return state.stream(Kind.PARCELS).anyMatch(one -> one.getValue().getRound() > progress.getRound())
                ? storing(changes, next.setRound(progress.getRound() + 1).build())
                : changes.removeAll(Kind.DELAYS, state);
    }

    /// The parcels of a topic that is deleted meanwhile still count, or a repetition would skip others in their place.
    private boolean isInPass(DelayParcel parcel) {
        var topic = puts.topicOf(parcel);
        return (only.isEmpty() || only.contains(topic)) && !held.contains(topic);
    }

    private static Changes storing(Changes changes, MirrorPuts progress) {
        return changes.put(
                Kind.DELAYS,
                ParcelEntries.PUT,
                MirrorDelays.newBuilder().setPuts(progress).build());
    }

    /// Returns the parcels that are not put yet. Those with the same due time keep the order of their entries.
    private List<Item> remaining() {
        var seen = new ParcelIds();
        var items = new ArrayList<Item>();
        read(entries.keySet(), (name, parcel) -> {
            lastDueMillis.merge(name, parcel.getDueMillis(), Math::max);
            if (parcel.getDueMillis() >= progress.getDueMillis() && seen.add(parcel.getId()) && isInPass(parcel)) {
                items.add(new Item(parcel.getDueMillis(), parcel.getId(), parcel.getSerializedSize(), name));
            }
        });
        items.sort(Comparator.comparingLong(Item::dueMillis));
        long done = items.stream()
                .limit(progress.getCount())
                .filter(item -> item.dueMillis() == progress.getDueMillis())
                .count();
        return items.subList((int) done, items.size());
    }

    private Map<Long, DelayParcel> load(List<Item> items) {
        var wanted = items.stream().collect(Collectors.toMap(Item::id, Item::entry));
        var loaded = new HashMap<Long, DelayParcel>();
        read(new TreeSet<>(wanted.values()), (name, parcel) -> {
            if (name.equals(wanted.get(parcel.getId()))) {
                loaded.put(parcel.getId(), parcel);
            }
        });
        return loaded;
    }

    private void read(Set<String> names, BiConsumer<String, DelayParcel> visitor) {
        names.stream()
                .gather(Gatherers.mapConcurrent(
                        ParcelEntries.READS_MAX,
                        name -> Map.entry(
                                name,
                                ParcelEntries.waiting(log, name, Objects.requireNonNull(entries.get(name)), settled))))
                .forEachOrdered(
                        entry -> entry.getValue().forEach(one -> visitor.accept(entry.getKey(), one.getParcel())));
    }

    /// Records that a wave is put. An entry stays while the count refers to one of its parcels.
    private void advance(List<Item> wave, List<DelayParcel> failed) {
        var next = progress.toBuilder().setNowMillis(Instant.now().toEpochMilli());
        for (var item : wave) {
            next.setCount(item.dueMillis() == next.getDueMillis() ? next.getCount() + 1 : 1)
                    .setDueMillis(item.dueMillis());
        }
        progress = next.build();
        // The failed parcels go first, because large changes are not atomic.
        var changes = storing(keeping(failed), progress);
        lastDueMillis.forEach((name, dueMillis) -> {
            if (held.isEmpty() && dueMillis < progress.getDueMillis()) {
                changes.remove(Kind.PARCELS, name);
            }
        });
        lastDueMillis.values().removeIf(dueMillis -> dueMillis < progress.getDueMillis());
        log.write(changes);
    }

    private Changes keeping(List<DelayParcel> failed) {
        var state = log.state();
        var parcels = IntStream.range(0, failed.size())
                .mapToObj(at -> CopiedParcel.newBuilder()
                        .setOffset(at)
                        .setParcel(failed.get(at))
                        .build())
                .toList();
        var changes = new Changes();
        long number = state.end();
        for (var entry : ParcelEntries.split(state, 0, parcels)) {
            changes.put(
                    Kind.PARCELS,
                    ParcelEntries.keptName(number++),
                    entry.setRound(progress.getRound() + 1).build());
        }
        return changes;
    }
}
