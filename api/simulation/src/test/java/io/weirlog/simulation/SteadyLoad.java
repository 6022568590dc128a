package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Keeps the books of an [OutageSim]'s clients. Each wait counts from the moment at which a record was first sent, so a
/// reader's includes its writer's.
final class SteadyLoad {
    static final String PLAIN = "plain";
    static final String TRANSACTED = "transacted";
    static final List<String> TOPICS = List.of(PLAIN, TRANSACTED);

    /// Writers send at once when a phase begins, and then often while timers run out. Later they spare the processor.
    private static final long EAGER_MICROS = 5_000_000;

    private static final long EAGER_PAUSE_MICROS = 700_000;
    private static final long PAUSE_MICROS = 3_300_000;

    private final ClusterSim cluster;
    private final List<Sent> sent = new ArrayList<>();
    private final List<Tally> tallies = new ArrayList<>();
    private final Map<String, Long> longestMillis = new TreeMap<>();
    private final int paddingBytes;
    private Phase phase = Phase.WARM_UP;
    private long phaseMicros;

    enum Phase {
        WARM_UP,
        FAULT,
        /// A fault that comes and goes has been recognised, and goes on.
        RELAPSE,
        RETURN,
        OVER
    }

    enum Client {
        /// Until the acknowledgement.
        WRITER,
        READER,
        /// Until its member has committed the record.
        GROUP,
        /// Until the commit is acknowledged, and a reader of committed records has it.
        TRANSACTION,
        /// Until the job is finished.
        WORKER
    }

    private record Sent(Phase phase, long atMicros) {}

    /// The records that one client is to handle.
    final class Tally {
        private final Client client;
        private final String name;
        private final BitSet due = new BitSet();
        private final String topic;
        private boolean hasHandled;

        private Tally(Client client, String name, String topic) {
            this.client = client;
            this.name = name;
            this.topic = topic;
        }

        /// Returns the value of a new record, which this client and the readers of its topic are to handle.
        ByteString send(String to) {
            var number = sent.size();
            sent.add(new Sent(phase, cluster.world.nowMicros()));
            tallies.stream()
                    .filter(each -> each.equals(this) || each.topic.equals(to))
                    .forEach(each -> each.due.set(number));
            return ByteString.copyFromUtf8(number + " ".repeat(paddingBytes));
        }

        void handled(ByteString value) {
            var number = Integer.parseInt(value.toStringUtf8().strip());
            if (due.get(number)) {
                due.clear(number);
                hasHandled = true;
                var record = sent.get(number);
                var millis = (cluster.world.nowMicros() - record.atMicros()) / 1000;
                if (millis > 1_000) {
                    cluster.world.say(() -> name + " has waited " + millis + " ms for record " + number);
                }
                var isHit = record.phase() == Phase.WARM_UP && phase != Phase.WARM_UP;
                longestMillis.merge(name(isHit ? Phase.FAULT : record.phase(), client), millis, Math::max);
            }
        }
    }

    SteadyLoad(ClusterSim cluster, int paddingBytes) {
        this.paddingBytes = paddingBytes;
        this.cluster = cluster;
    }

    static String name(Phase phase, Client client) {
        return (phase + " " + client).toLowerCase(Locale.ROOT);
    }

    void start(SimNode one, SimNode other) {
        new SteadyProgram(cluster, this, one, other).start();
        new SteadyProgram(cluster, this, other, one).start();
    }

    /// @param reads the topic whose records the client reads, or an empty name
    Tally tally(Client client, String program, String reads) {
        tallies.add(new Tally(client, client + " of " + program, reads));
        return tallies.getLast();
    }

    void begin(Phase next) {
        phase = next;
        phaseMicros = cluster.world.nowMicros();
        cluster.clients.after(0, () -> {});
    }

    /// Waits until a writer's next record is due, and returns false if there is none.
    boolean awaitTurn() {
        var current = phase;
        var isEager = cluster.world.nowMicros() - phaseMicros < EAGER_MICROS;
        cluster.clients.awaitNanos(() -> phase != current, 1000 * (isEager ? EAGER_PAUSE_MICROS : PAUSE_MICROS));
        return phase != Phase.OVER;
    }

    boolean isWarm() {
        return isServed() && tallies.stream().allMatch(each -> each.hasHandled);
    }

    boolean isServed() {
        return tallies.stream().allMatch(each -> each.due.isEmpty());
    }

    Map<String, Long> longestWaitsMillis() {
        return longestMillis;
    }

    @Override
    public String toString() {
        return tallies.stream()
                .filter(each -> !each.due.isEmpty())
                .map(each -> each.name + " waits for " + each.due)
                .toList()
                .toString();
    }
}
