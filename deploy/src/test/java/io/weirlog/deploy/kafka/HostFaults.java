package io.weirlog.deploy.kafka;

import io.weirlog.deploy.Run;
import io.weirlog.deploy.cluster.Namespaces;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// Rounds of faults that hit one broker and the members of one host at the same time, each for a while. In
/// three rounds each kind hits a broker once, and members once.
///
/// `-Dweirlog.transactions.seconds=600` makes the faults last longer, and `-Dweirlog.transactions.seed=7` repeats them.
final class HostFaults {
    static final int HOSTS = KafkaNodes.COUNT + Members.HOSTS;
    /// How long new rounds begin. There are three at least.
    static final long SECONDS = Long.getLong("weirlog.transactions.seconds", 0);
    /// Faults up to this length are shorter and longer than the members' timeouts of sessions and transactions.
    static final int LONG_FAULT_SECONDS = 10;

    private enum Kind {
        KILLED,
        STOPPED,
        CUT_OFF
    }

    private final long seed = Long.getLong("weirlog.transactions.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Namespaces hosts;
    private final KafkaNodes nodes;
    private final Members members;
    private final List<Kind> ofBrokers = new ArrayList<>();
    private final List<Kind> ofMembers = new ArrayList<>();

    HostFaults(Namespaces hosts, KafkaNodes nodes, Members members) {
        this.hosts = hosts;
        this.nodes = nodes;
        this.members = members;
    }

    /// Runs all rounds, and prints each.
    ///
    /// @param topics their replicas are in sync before each round
    /// @param catchUp waits after each round until the members have processed all inputs so far
    void run(List<String> topics, int faultSecondsMax, Runnable catchUp) throws Exception {
        System.out.println("-Dweirlog.transactions.seed=" + seed);
        var endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        for (var round = 0; round < Kind.values().length || System.nanoTime() - endNanos < 0; round++) {
            nodes.awaitInSync(topics);
            round(faultSecondsMax);
            var overNanos = System.nanoTime();
            catchUp.run();
            var millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - overNanos);
            System.out.println("  caught up after " + millis + " ms");
        }
    }

    private void round(int secondsMax) throws Exception {
        var broker = 1 + random.nextInt(KafkaNodes.COUNT);
        var member = Members.FIRST_HOST + random.nextInt(Members.HOSTS);
        var ofBroker = draw(ofBrokers);
        var ofMember = draw(ofMembers);
        var millis = 1_000 + random.nextInt(1_000 * (secondsMax - 1));
        System.out.printf("broker %d %s, host %d %s for %d ms%n", broker, ofBroker, member, ofMember, millis);
        begin(ofBroker, broker);
        begin(ofMember, member);
        TimeUnit.MILLISECONDS.sleep(millis);
        end(ofMember, member);
        end(ofBroker, broker);
    }

    private Kind draw(List<Kind> kinds) {
        if (kinds.isEmpty()) {
            kinds.addAll(List.of(Kind.values()));
            Collections.shuffle(kinds, random);
        }
        return kinds.removeLast();
    }

    private static boolean isBroker(int host) {
        return host <= KafkaNodes.COUNT;
    }

    private List<Run> on(int host) {
        return isBroker(host) ? List.of(nodes.processes.run(host)) : members.on(host);
    }

    private void begin(Kind kind, int host) throws InterruptedException {
        switch (kind) {
            case KILLED -> {
                for (var run : on(host)) {
                    run.kill();
                }
            }
            case STOPPED -> {
                for (var run : on(host)) {
                    run.pause();
                }
            }
            case CUT_OFF -> hosts.unplug(host);
        }
    }

    private void end(Kind kind, int host) throws Exception {
        switch (kind) {
            case KILLED -> {
                if (isBroker(host)) {
                    nodes.processes.start(host);
                } else {
                    members.startOn(host);
                }
            }
            case STOPPED -> {
                for (var run : on(host)) {
                    run.resume();
                }
            }
            case CUT_OFF -> hosts.plug(host);
        }
    }
}
