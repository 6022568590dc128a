package io.weirlog.deploy.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Event.Row;
import io.weirlog.deploy.chaos.judge.Recording.Timed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The evidence of a small run without an anomaly, which a test may spoil. Each workload writes the numbers below
/// [#COUNT], one every ten seconds.
final class SoundRun {
    static final int COUNT = 24;
    static final long END_MILLIS = COUNT * 10_000L;
    static final Lane LANE = new Lane("client", Activity.WRITES, 0);
    static final Event.Retention RETENTION = new Event.Retention(100_000, 1_000);

    final List<Span> spans = new ArrayList<>(List.of(
            new Span(Span.Type.FAULT, "kill", "node 1", 20_000, 80_000, 30_000, 60_000, 0, ""),
            new Span(Span.Type.OPERATION, "rolling restart", "all", 100_000, 200_000, 0, "")));
    final List<HealthSample> health = new ArrayList<>(List.of(
            new HealthSample(21_000, HealthSample.State.HEALTHY, ""),
            new HealthSample(40_000, HealthSample.State.UNHEALTHY, "node 1 is away"),
            new HealthSample(45_000, HealthSample.State.NO_ANSWER, ""),
            new HealthSample(END_MILLIS, HealthSample.State.HEALTHY, "")));
    final List<ResourceSample> resources = new ArrayList<>(List.of(
            new ResourceSample(0, "node 1", 1, 80, 200, 0, 50 << 20),
            new ResourceSample(END_MILLIS, "node 1", 2, 90, 230, 256, 60 << 20)));
    final List<Replica> replicas = new ArrayList<>(
            List.of(new Replica("log-0", 1, 9, 77), new Replica("log-0", 2, 9, 77), new Replica("log-0", 3, 9, 77)));

    private final Map<Workload, List<Timed>> histories = new EnumMap<>(Workload.class);
    private Workload workload = Workload.STREAM;
    private long nowMillis;

    SoundRun() {
        for (var each : Workload.values()) {
            in(each).at(0).add(new Event.Opened(LANE), RETENTION);
            for (int number = 0; number < COUNT; number++) {
                at((number + 1) * 10_000L).add(new Event.Succeeded(LANE, 5));
                switch (each) {
                    case STREAM, ARCHIVE, DEFAULTS, RETENTION -> send(number);
                    case TRANSFERS -> transfer(number);
                    case TABLE -> update(number);
                    case QUEUE, SHARES -> put(number);
                    case SCHEMAS -> register(number);
                }
            }
        }
    }

    static String value(int number) {
        return Value.of("writer", number);
    }

    /// Two consecutive numbers have the same key.
    static Item item(int number) {
        return new Item("key-" + number / 2, "value-" + number);
    }

    static Row row(int number) {
        return new Row(0, number, item(number));
    }

    static Event.Version version(String subject, int id, String name) {
        return new Event.Version(subject, id, new Event.Schema(id, name));
    }

    private void register(int number) {
        var version = version("subject", number, "schema-" + number);
        add(new Event.Registered(version), new Event.SchemaRead(version.schema()), new Event.Kept(version));
    }

    private void send(int number) {
        add(new Entry.SendInvoked("writer", number, 0, value(number)), new Entry.SendAcked("writer", number, number));
        add(new Event.LocalStart(0, number + 1), new Event.Assigned("group", "member", 0));
        add(new Entry.Positioned("member", 0, number), new Entry.Polled("member", 0, number, value(number)));
        add(new Event.Committed("group", 0, number + 1, true));
        add(new Entry.FinalRead(0, number, value(number)));
    }

    private void transfer(int number) {
        if (number % 2 == 0) {
            write(Outcome.WRITTEN, item(number), item(number + 1));
        }
        add(new Event.Seen(row(number))).store(Place.INPUT, row(number)).store(Place.OUTPUT, row(number));
    }

    private void update(int number) {
        write(Outcome.WRITTEN, item(number));
        if (number % 2 == 1) {
            store(Place.INPUT, row(number));
        }
    }

    /// Job 0 dies.
    private void put(int number) {
        write(Outcome.WRITTEN, item(number));
        add(new Event.Delayed(item(number), nowMillis), new Event.Worked(item(number), number > 0));
        store(Place.INPUT, row(number)).store(number > 0 ? Place.OUTPUT : Place.DEAD, row(number));
    }

    SoundRun in(Workload next) {
        workload = next;
        return this;
    }

    SoundRun at(long millis) {
        nowMillis = millis;
        return this;
    }

    List<Timed> events() {
        return histories.computeIfAbsent(workload, _ -> new ArrayList<>());
    }

    SoundRun add(Event... events) {
        Arrays.stream(events).forEach(event -> events().add(new Timed(nowMillis, event)));
        return this;
    }

    SoundRun add(Entry... entries) {
        return add(Arrays.stream(entries).map(Event.Log::new).toArray(Event[]::new));
    }

    /// Sends one more record, which the final read finds.
    SoundRun append(int number, int bytes, int copies) {
        add(new Entry.SendInvoked("writer", number, 0, value(number))).add(new Event.Shaped(number, bytes));
        add(new Entry.SendAcked("writer", number, number)).add(new Event.Copies(number, copies));
        return add(new Entry.FinalRead(0, number, value(number)));
    }

    /// Lets retention delete the records before an offset.
    SoundRun expire(int start) {
        events().removeIf(timed -> timed.event() instanceof Event.Log(Entry.FinalRead read) && read.offset() < start);
        return add(new Entry.StartSeen(0, start));
    }

    SoundRun write(Outcome outcome, Item... items) {
        long write = events().size();
        return add(new Event.Invoked(write, List.of(items)), new Event.Ended(write, outcome));
    }

    SoundRun store(Place place, Row row) {
        return add(new Event.Stored(place, row));
    }

    SoundRun remove(Event event) {
        assertTrue(events().removeIf(timed -> timed.event().equals(event)), () -> "the history lacks " + event);
        return this;
    }

    SoundRun remove(Entry entry) {
        return remove(new Event.Log(entry));
    }

    SoundRun lose(Place place, int number) {
        return remove(new Event.Stored(place, row(number)));
    }

    Evidence evidence() {
        var recordings = histories.entrySet().stream()
                .map(history -> new Recording(history.getKey(), history.getValue()))
                .toList();
        return new Evidence(recordings, spans, health, resources, replicas, List.of());
    }
}
