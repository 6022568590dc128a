package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.PartitionRef;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Judge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What one writer and its readers did and saw in a topic, in the order of time. Any thread may call it.
public final class History {
    public static final String WRITER = "writer";

    private final String topic;
    private final List<Event> events = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final Map<PartitionRef, NavigableMap<Long, String>> acknowledged = new HashMap<>();

    public History(String topic) {
        this.topic = topic;
    }

    public synchronized void add(Entry entry) {
        events.add(new Event.Log(entry));
    }

    /// Records a send, before its request leaves.
    public synchronized Entry.SendInvoked invoke(int partition, String value) {
        var send = new Entry.SendInvoked(WRITER, sent.size(), partition, value);
        sent.add(value);
        add(send);
        return send;
    }

    /// @param offset is empty if the broker no longer knew the offset of a retried record
    public synchronized void acknowledge(Entry.SendInvoked send, OptionalLong offset) {
        if (offset.isEmpty()) {
            events.add(new Event.AckedWithoutOffset(send.value()));
            return;
        }
        add(new Entry.SendAcked(WRITER, send.send(), offset.getAsLong()));
        acknowledged
                .computeIfAbsent(new PartitionRef(topic, send.partition()), _ -> new TreeMap<>())
                .put(offset.getAsLong(), send.value());
    }

    /// Returns the values of all sends, whatever their outcomes.
    public synchronized List<String> sent() {
        return List.copyOf(sent);
    }

    /// Returns the acknowledged values by their offsets.
    public synchronized Map<PartitionRef, Map<Long, String>> acknowledged() {
        return acknowledged.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> new TreeMap<>(one.getValue())));
    }

    public synchronized int acks() {
        return acknowledged.values().stream().mapToInt(Map::size).sum();
    }

    /// Returns the end of the acknowledged records in each partition that has one.
    public synchronized Map<Integer, Long> ends() {
        var ends = new TreeMap<Integer, Long>();
        acknowledged.forEach((partition, values) -> ends.put(partition.partition(), values.lastKey() + 1));
        return ends;
    }

    /// Asserts that the acknowledged records are stored once and in order, and that readers got exactly the log. The
    /// history must have the final read, and its values must come from `Value`.
    public synchronized void assertSound(int acksMin) {
        assertEquals(List.of(), Judge.judgeLog(events, acksMin));
    }
}
