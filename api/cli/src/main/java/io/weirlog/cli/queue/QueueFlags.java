package io.weirlog.cli.queue;

import io.weirlog.client.QueueSettings;
import io.weirlog.client.StartAt;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The options that `queue create` and `queue alter` share.
final class QueueFlags {
    @Option(
            names = "--topic",
            paramLabel = "NAME[=PRIORITY]",
            mapFallbackValue = "0",
            description =
                    "An existing topic whose records are jobs; may be repeated. Jobs of the topic with the highest"
                            + " priority go first; the default priority is 0.")
    private Map<String, Integer> topics = new TreeMap<>();

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|TIME",
            description = "Where the queue begins to read a topic that you add to it; default earliest.")
    private Optional<StartAt> start = Optional.empty();

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            description =
                    "How long a worker keeps a job after the queue has last heard from that worker; default" + " 30s.")
    private Optional<Duration> lease = Optional.empty();

    @Option(
            names = "--max-attempts",
            paramLabel = "N",
            description = "A job is dead after this many failures. The default is 300.")
    private Optional<Integer> maxAttempts = Optional.empty();

    @Option(
            names = "--max-crashes",
            paramLabel = "N",
            description = "A job is dead after its lease (see --lease) has expired this many times in a row. Give at"
                    + " least 2, or 0 for no limit. The default is 5.")
    private Optional<Integer> maxCrashes = Optional.empty();

    @Option(
            names = "--backoff",
            paramLabel = "DURATION",
            description = "How long a job waits for a retry after its first failure; default 1s. The wait doubles"
                    + " with each further failure.")
    private Optional<Duration> backoff = Optional.empty();

    @Option(
            names = "--max-backoff",
            paramLabel = "DURATION",
            description = "The longest wait between attempts. The default is 1m.")
    private Optional<Duration> maxBackoff = Optional.empty();

    @Option(
            names = "--jitter",
            negatable = true,
            description = "Shorten each wait at random by up to a half, so that retries spread out; default yes.")
    private Optional<Boolean> jitter = Optional.empty();

    @Option(
            names = "--max-open-jobs",
            paramLabel = "N",
            description = "How many jobs may be begun but unfinished at the same time; default 100000.")
    private Optional<Integer> maxOpenJobs = Optional.empty();

    @Option(
            names = "--order-by-key",
            negatable = true,
            description = "Hand out jobs that have the same key one at a time, in their order; default no.")
    private Optional<Boolean> orderByKey = Optional.empty();

    @Option(
            names = "--dead-topic",
            paramLabel = "NAME",
            description = "The topic that receives dead jobs. It is created if it is missing. The default is the"
                    + " queue's name followed by '.dead'. If you give an empty name (''), dead jobs are"
                    + " only counted.")
    private Optional<String> deadTopic = Optional.empty();

    @Option(
            names = "--hold",
            negatable = true,
            description = "Stop retention.ms and compaction of the queue's topics at its oldest unfinished job; default"
                    + " yes. This needs the right to alter or create these topics.")
    private Optional<Boolean> hold = Optional.empty();

    Map<String, Integer> topics() {
        return topics;
    }

    QueueSettings settings() {
        var settings = QueueSettings.builder();
        start.ifPresent(settings::start);
        lease.ifPresent(settings::lease);
        maxAttempts.ifPresent(settings::maxAttempts);
        maxCrashes.ifPresent(settings::maxCrashes);
        backoff.ifPresent(settings::backoff);
        maxBackoff.ifPresent(settings::maxBackoff);
        jitter.ifPresent(settings::jitter);
        maxOpenJobs.ifPresent(settings::maxOpenJobs);
        orderByKey.ifPresent(settings::orderByKey);
        deadTopic.ifPresent(settings::deadTopic);
        hold.ifPresent(settings::hold);
        return settings.build();
    }
}
