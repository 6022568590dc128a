package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Repeatedly kills the active controller of a quorum of real processes. It measures the time until the successor
/// answers a command, which includes the election, applying the log and one commit.
final class ControllerFailover {
    private static final long EVENT_SECONDS_MAX = 60;

    private final int voters;
    private final int runs;
    private final LinkedBlockingQueue<VoterProcess.Event> events = new LinkedBlockingQueue<>();
    private final TreeMap<Integer, VoterProcess> processes = new TreeMap<>();

    ControllerFailover(int voters, int runs) {
        this.voters = voters;
        this.runs = runs;
    }

    /// Returns the milliseconds of each run.
    List<Double> run(Path directory) throws IOException, InterruptedException {
        var ports = Ports.free(voters);
        var addresses = IntStream.rangeClosed(1, voters)
                .mapToObj(id -> id + "@localhost:" + ports.get(id - 1))
                .collect(Collectors.joining(","));
        try {
            for (int id = 1; id <= voters; id++) {
                processes.put(id, VoterProcess.start(directory, id, addresses, events));
            }
            int active = awaitAnswer(0).voter();
            var millis = new ArrayList<Double>();
            for (int run = 1; run <= runs; run++) {
                long killed = System.nanoTime();
                Optional.ofNullable(processes.get(active)).orElseThrow().kill();
                var next = awaitAnswer(active);
                millis.add((next.nanos() - killed) / 1e6);
                System.out.printf(
                        Locale.ROOT,
                        "%d: controller %d killed, controller %d answers after %.0f ms%n",
                        run,
                        active,
                        next.voter(),
                        millis.getLast());
                processes.put(active, VoterProcess.start(directory, active, addresses, events));
                awaitFollowing(active);
                active = next.voter();
            }
            return millis;
        } finally {
            processes.values().forEach(VoterProcess::kill);
        }
    }

    /// Waits for the next answer from a voter other than `except`.
    private VoterProcess.Event awaitAnswer(int except) throws InterruptedException, IOException {
        while (true) {
            var event = next();
            if (event.kind().equals(Voter.ANSWERED) && event.voter() != except) {
                return event;
            }
        }
    }

    /// Waits until the voter follows the leader, so that the next kill hits a full quorum.
    private void awaitFollowing(int voter) throws InterruptedException, IOException {
        while (true) {
            var event = next();
            if (event.voter() == voter && event.kind().equals(Voter.FOLLOWING)) {
                return;
            }
        }
    }

    private VoterProcess.Event next() throws InterruptedException, IOException {
        var event = events.poll(EVENT_SECONDS_MAX, TimeUnit.SECONDS);
        if (event == null) {
            throw new IOException("no voter has said anything for " + EVENT_SECONDS_MAX + " s");
        }
        return event;
    }
}
