package io.weirlog.deploy.chaos.judge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Checks the promises of `docs/guarantees.md` against the evidence. It uses no cluster, clock or file.
public final class Judge {
    private Judge() {}

    public static RunVerdict judge(Evidence evidence) {
        var all = new ArrayList<Finding>();
        var counts = new LinkedHashMap<String, Long>();
        for (var recording : evidence.recordings()) {
            var findings = new Findings(recording.workload().label(), all, counts);
            switch (recording.workload()) {
                case STREAM -> {
                    LogRules.check(recording, ProgressRules.SUCCESSES_MIN, findings);
                    GroupRules.check(recording, findings);
                }
                case ARCHIVE -> {
                    LogRules.check(recording, ProgressRules.SUCCESSES_MIN, findings);
                    LogRules.checkArchiveWasRead(recording, findings);
                }
                case DEFAULTS, RETENTION -> {
                    LogRules.check(recording, ProgressRules.SUCCESSES_MIN, findings);
                    RetentionRules.check(recording, evidence.spans(), findings);
                }
                case TRANSFERS -> TransferRules.check(recording, findings);
                case TABLE -> TableRules.check(recording, findings);
                case QUEUE -> QueueRules.checkOrdered(recording, evidence.spans(), findings);
                case SHARES -> QueueRules.checkShared(recording, findings);
                case SCHEMAS -> SchemaRules.check(recording, findings);
            }
            ProgressRules.check(recording, evidence.calmMillis(), findings);
            evidence.spans().forEach(span -> ProgressRules.checkDuring(span, recording, findings));
        }
        ClusterRules.check(evidence, new Findings("the cluster", all, counts));
        return new RunVerdict(all, counts, Outage.of(evidence), Pause.listLong(evidence), evidence.skipped());
    }

    /// Judges the history of one topic, for a test that chooses its own faults.
    ///
    /// @param acksMin with fewer acknowledgements the history proves nothing
    public static List<Finding> judgeLog(List<Event> events, int acksMin) {
        // The rules of a log depend on the order of events, and not on their times.
        var timed = events.stream().map(event -> new Recording.Timed(0, event)).toList();
        var findings = new Findings("the log");
        LogRules.check(new Recording(Workload.STREAM, timed), acksMin, findings);
        return findings.all();
    }
}
