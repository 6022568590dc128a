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

    private record Outcome(MirrorSite site, int attempt, boolean isDone, long dueMillis) {}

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
                check(site.nowMillis() >= last.dueMillis(), "Y10: %s returns early in %s", place(job), site);
                sim.world.count("mirror: job retried in " + (site.equals(last.site()) ? "its site" : "the other site"));
            }
        }
    }

    /// Takes a job whose end the site has confirmed.
    void finished(MirrorSite site, Job job) {
        confirmed.put(place(job), new Outcome(site, job.getAttempt(), true, 0));
    }

    /// Takes a job whose retry the site has confirmed.
    void retried(MirrorSite site, Job job, long dueMillis) {
        confirmed.put(place(job), new Outcome(site, job.getAttempt(), false, dueMillis));
    }

    void failedOver() {
        confirmed.clear();
    }
}
