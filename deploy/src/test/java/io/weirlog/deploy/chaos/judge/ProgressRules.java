package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.stream.Collectors;

/// Each client did enough for its history to prove something, went on during faults that left a majority, and works
/// again after the last fault.
final class ProgressRules {
    static final int SUCCESSES_MIN = 10;

    /// A client must succeed in a third of the periods of this length up to the end of the last fault.
    private static final long PERIOD_MILLIS = 10_000;

    /// The longest part of a fault that one wait may cover. It allows for a full machine, and for several timeouts of
    /// Kafka's clients. The simulator has the exact bounds.
    private static final long STALL_MILLIS_MAX = 40_000;

    /// This group may wait 45 s for a member whose leave got lost, as it does at Kafka. Its other member must go on.
    private static final String PATIENT_GROUP = "kafka-consumer-group";

    private ProgressRules() {}

    static void checkDuring(Span span, Recording recording, Findings findings) {
        if (span.servedMillis() <= STALL_MILLIS_MAX) {
            return;
        }
        long endMillis = span.startMillis() + span.servedMillis();
        var silent = new LinkedHashSet<Lane>();
        var served = new HashSet<Lane>();
        for (var success : recording.successes().toList()) {
            long beganMillis = success.atMillis() - success.waitMillis();
            long waitedMillis = Math.min(success.atMillis(), endMillis) - Math.max(beganMillis, span.startMillis());
            if (success.atMillis() < span.startMillis()) {
                silent.add(success.lane());
            } else if (success.atMillis() <= endMillis && success.atMillis() >= endMillis - STALL_MILLIS_MAX) {
                served.add(success.lane());
            }
            if (waitedMillis > STALL_MILLIS_MAX && !success.lane().client().equals(PATIENT_GROUP)) {
                findings.add(Kind.STALLED, "%s waited %d ms of %s", success.lane(), waitedMillis, span);
            }
        }
        findings.count("clients judged during long faults", silent.size());
        silent.removeAll(served);
        if (served.stream().anyMatch(lane -> lane.client().equals(PATIENT_GROUP))) {
            silent.removeIf(lane -> lane.client().equals(PATIENT_GROUP));
        }
        silent.forEach(lane ->
                findings.add(Kind.STALLED, "%s has no success in the last %d ms of %s", lane, STALL_MILLIS_MAX, span));
    }

    static void check(Recording recording, long calmMillis, Findings findings) {
        recording
                .all(Event.Crashed.class)
                .distinct()
                .forEach(crash -> findings.add(Kind.CLIENT_CRASHED, "%s: %s", crash.client(), crash.error()));
        recording
                .all(Event.TimedOut.class)
                .forEach(late -> findings.add(Kind.NOT_HEALED, "timed out waiting for %s", late.what()));
        var lanes = recording.all(Event.Opened.class).map(Event.Opened::lane).toList();
        if (lanes.isEmpty()) {
            findings.add(Kind.VACUOUS, "no client ran");
        }
        lanes.stream()
                .map(Lane::client)
                .distinct()
                .forEach(client -> checkAmount(recording, client, calmMillis, findings));
        var healed = recording
                .successes()
                .filter(success -> success.atMillis() >= calmMillis)
                .map(Recording.Success::lane)
                .collect(Collectors.toSet());
        for (var lane : lanes) {
            if (!healed.contains(lane)) {
                var error = recording
                        .all(Event.Failed.class)
                        .filter(failed -> failed.client().startsWith(lane.client()))
                        .map(Event.Failed::error)
                        .reduce("none", (_, later) -> later);
                findings.add(Kind.NOT_HEALED, "%s has no success after the last fault; last error: %s", lane, error);
            }
        }
    }

    private static void checkAmount(Recording recording, String client, long calmMillis, Findings findings) {
        long startMillis = recording.events().getFirst().atMillis();
        var times = recording
                .successes()
                .filter(success -> success.lane().client().equals(client))
                .map(Recording.Success::atMillis)
                .toList();
        long periods = Math.max(0, calmMillis - startMillis) / PERIOD_MILLIS;
        long active = times.stream()
                .map(at -> (at - startMillis) / PERIOD_MILLIS)
                .filter(period -> period < periods)
                .distinct()
                .count();
        if (times.size() < SUCCESSES_MIN || active < periods / 3) {
            findings.add(
                    Kind.VACUOUS,
                    "%s made too little progress: %d successes, in %d of %d periods",
                    client,
                    times.size(),
                    active,
                    periods);
        }
    }
}
