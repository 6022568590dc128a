package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.v1.Job;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Judges by Y10 the jobs that the one worker of a [MirrorSim] gets. Only a failover may make the queue forget.
final class MirrorQueueOracle {
    private final MirrorSim sim;
    private final Map<String, Outcome> confirmed = new HashMap<>();

    private record Outcome(MirrorSite site, int attempt, boolean isDone) {}

    MirrorQueueOracle(MirrorSim sim) {
        this.sim = sim;
    }

    private static String place(Job job) {
        return "job %d/%d".formatted(job.getPartition(), job.getRecord().getOffset());
    }

    void delivered(MirrorSite site, List<Job> jobs) {
        for (var job : jobs) {
            var last = confirmed.get(place(job));
            if (last != null) {
                check(!last.isDone(), "Y10: %s runs in %s, although %s has finished it", place(job), site, last.site());
                check(
                        job.getAttempt() > last.attempt(),
                        "Y10: %s has attempt %s in %s, after attempt %s in %s",
                        place(job),
                        job.getAttempt(),
                        site,
                        last.attempt(),
                        last.site());
                sim.world.count("mirror: job retried in " + (site.equals(last.site()) ? "its site" : "the other site"));
            }
        }
    }

    /// Takes a job whose settlement the site has confirmed.
    void settled(MirrorSite site, Job job, boolean isDone) {
        confirmed.put(place(job), new Outcome(site, job.getAttempt(), isDone));
    }

    void failedOver() {
        confirmed.clear();
    }
}
