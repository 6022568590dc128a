package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.stream.Collectors;

/// Each client did enough for its history to prove something, and works again after the last fault.
final class ProgressRules {
    static final int SUCCESSES_MIN = 10;

    /// A client must succeed in a third of the periods of this length up to the end of the last fault.
    private static final long PERIOD_MILLIS = 10_000;

    private ProgressRules() {}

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
