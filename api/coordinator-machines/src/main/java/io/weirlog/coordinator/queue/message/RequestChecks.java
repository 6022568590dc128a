package io.weirlog.coordinator.queue.message;

import static io.weirlog.common.Quantities.showMillis;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Validates the form of requests, without regard to any queue's state.
public final class RequestChecks {
    /// Far above [QueueLimits#pageBytesTarget], which a page exceeds when jobs leave it singly.
    private static final int OFFSETS_BYTES_MAX = 64 << 10;

    private Optional<String> firstProblem = Optional.empty();

    private RequestChecks() {}

    public static QueueReply invalid(String problem) {
        return new QueueReply.Refused(QueueError.INVALID_REQUEST, problem);
    }

    public static Optional<String> problem(QueueRequest request) {
        var checks = new RequestChecks();
        checks.request(request);
        return checks.firstProblem;
    }

    public static Optional<String> problem(QueueSettings settings) {
        var checks = new RequestChecks();
        checks.settings(settings);
        return checks.firstProblem;
    }

    public static Optional<String> orderProblem(QueueSettings before, QueueSettings after, long openJobs) {
        return after.ordered() != before.ordered() && openJobs > 0
                ? Optional.of("the order by key can change only while no job is open, and %d are".formatted(openJobs))
                : Optional.empty();
    }

    /// Cuts a text to the length of a reason, between two code points.
    public static String cut(String text) {
        int end = QueueLimits.REASON_CHARS_MAX;
        return text.length() <= end
                ? text
                : text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
    }

    /// Whether an offer begins where it was demanded, and its runs ascend within its bounds.
    public static boolean answers(Demand demand, Offer.Records offer) {
        long next = offer.from().value();
        long logStart = offer.logStart().value();
        if (next < logStart
                || (demand.from() instanceof Start.At(var asked) && next != Math.max(asked.value(), logStart))) {
            return false;
        }
        for (var run : offer.runs()) {
            long start = run.start().value();
            if (start < next
                    || run.count() <= 0
                    || run.count() > offer.next().value() - start
                    || (run.keyHashes().size() != (demand.keys() ? run.count() : 0)
                            && !(demand.joinsKeys() && run.hasOneKey()))) {
                return false;
            }
            next = start + run.count();
        }
        return next <= offer.next().value();
    }

    private void request(QueueRequest request) {
        if (request instanceof QueueRequest.ToQueue toQueue) {
            name("queue", toQueue.queue());
        }
        switch (request) {
            case QueueRequest.Create create -> {
                name("queue", create.queue());
                settings(create.settings());
            }
            case QueueRequest.Delete delete -> name("queue", delete.queue());
            case QueueRequest.ListQueues list -> positive("the size of a page", list.countMax());
            case QueueRequest.Seek seek -> {
                seek.starts().values().forEach(this::start);
                seek.others().ifPresent(this::start);
            }
            case QueueRequest.Import(var seek, var partitions, var _) -> {
                request(seek);
                partitions.forEach(
                        (id, one) -> progress(one.progress(), seek.starts().get(id)));
            }
            case QueueRequest.Kick kick -> {
                positive("the number of jobs to kick", kick.count());
                within(
                        "the length of the caller's name and roles",
                        kick.redriver().stream()
                                .flatMap(Configurer::texts)
                                .mapToLong(String::length)
                                .sum(),
                        0,
                        QueueLimits.CONFIGURER_CHARS_MAX);
            }
            case QueueRequest.Control control -> action(control.action());
            case QueueRequest.Take take -> {
                within("the length of a worker's name", take.holder().length(), 0, QueueLimits.HOLDER_CHARS_MAX);
                amounts(
                        take.wish().jobsMax(),
                        take.wish().bytesMax(),
                        take.wish().waitMillis());
                require(take.wish().promptJobs() >= 0, "the number of prompt jobs must not be negative");
                take.wish().leaseMillis().ifPresent(this::lease);
                take.settlements().forEach(this::settlement);
            }
            case QueueRequest.Settle settle -> settle.settlements().forEach(this::settlement);
            case QueueRequest.SettleHeld held -> {
                require(!held.holder().isEmpty(), "the worker's name must not be empty");
                verdict(held.verdict());
            }
            case QueueRequest.TakeDying take -> {
                amounts(take.recordsMax(), take.bytesMax(), take.waitMillis());
                lease(take.leaseMillis());
            }
            case QueueRequest.Hold hold ->
                hold.receipts().forEach(receipt -> settlement(receipt.settle(LeaseVerdict.DONE)));
            case QueueRequest.Describe(var _, var jobs) ->
                jobs.ifPresent(query -> within("the size of a page", query.jobsMax(), 1, JobList.JOBS_MAX));
            case QueueRequest.Alter _,
                    QueueRequest.Export _,
                    QueueRequest.CountApplied _,
                    QueueRequest.DescribeLosses _,
                    QueueRequest.Withdraw _,
                    QueueRequest.GiveBackAfter _,
                    QueueRequest.EndWait _,
                    QueueRequest.Offered _,
                    QueueRequest.Obstructed _,
                    QueueRequest.EndTransaction _ -> {}
        }
    }

    private void settings(QueueSettings settings) {
        within("the number of topics", settings.topics().size(), 0, QueueLimits.TOPICS_MAX);
        settings.allTopics().forEach(topic -> name("topic", topic));
        require(
                settings.deadTopic().filter(settings.topics()::containsKey).isEmpty(),
                "the dead topic must not be one of the queue's topics");
        start(settings.start());
        lease(settings.leaseMillis());
        within("the limit of attempts", settings.attemptsMax(), 1, QueueLimits.ATTEMPTS_MAX);
        if (settings.crashesMax() != 0) {
            // The minimum is 2, because the first crash may be the fault of another job of the same worker.
            within("the limit of crashes", settings.crashesMax(), 2, QueueLimits.ATTEMPTS_MAX);
        }
        time("the backoff", settings.backoffMillis(), 0, QueueLimits.RETRY_MILLIS_MAX);
        time("the longest backoff", settings.backoffMillisMax(), 0, QueueLimits.RETRY_MILLIS_MAX);
        within("the limit of open jobs", settings.openMax(), 1, QueueLimits.OPEN_MAX);
        long labelChars = settings.labels().entrySet().stream()
                .mapToLong(label ->
                        (long) label.getKey().length() + label.getValue().length())
                .sum();
        within("the length of all configs", labelChars, 0, QueueLimits.LABEL_CHARS_MAX);
        within(
                "the length of the names and roles of all users who configured the dead topic",
                Configurer.texts(settings).stream().mapToLong(String::length).sum(),
                0,
                QueueLimits.CONFIGURER_CHARS_MAX);
    }

    private void progress(Progress progress, @Nullable Start start) {
        require(
                start instanceof Start.At(var offset) && offset.value() >= progress.start(),
                "an import needs a seek to an offset at or after its start");
        var kick = progress.kick();
        within("the end of a kick", kick.end(), 0, Long.MAX_VALUE);
        within("the number of kicked letters", kick.letters(), 0, kick.end());
        within("the number of letters that a kick owes", kick.owed(), 0, Long.MAX_VALUE / 2);
        within("the former number of partitions", progress.growth().orElse(0), 0, Integer.MAX_VALUE);
        within("the number of dropped jobs", progress.dropped().size(), 0, QueueLimits.JOBS_MAX);
        progress.dropped().forEach(offset -> within("the offset of a job", offset, 0, Long.MAX_VALUE - 1));
        for (var jobs : progress.open()) {
            within("the size of a set of jobs", jobs.offsets().size(), 1, OFFSETS_BYTES_MAX);
            positive("the size of a job", jobs.bytesEach());
            within("the number of attempts", jobs.attempts(), 0, QueueLimits.ATTEMPTS_MAX);
            within("the number of crashes", jobs.crashes(), 0, QueueLimits.ATTEMPTS_MAX);
            // Parking may have rounded a wait up.
            jobs.retry().ifPresent(wait -> within("a wait", wait.millis(), 0, 2 * QueueLimits.RETRY_MILLIS_MAX));
            jobs.death()
                    .ifPresent(death ->
                            within("the length of a reason", death.reason().length(), 0, QueueLimits.REASON_CHARS_MAX));
        }
    }

    private void name(String of, String name) {
        if (name.isEmpty() || name.length() > QueueLimits.NAME_CHARS_MAX) {
            within("the length of a " + of + "'s name", name.length(), 1, QueueLimits.NAME_CHARS_MAX);
        }
    }

    private void action(QueueRequest.Action action) {
        long offset = switch (action) {
            case QueueRequest.Action.DropJob drop -> drop.offset().value();
            case QueueRequest.Action.RetryJob retry -> retry.offset().value();
            case QueueRequest.Action.SetPaused _, QueueRequest.Action.RetryAll _ -> 0;
        };
        within("the offset of a job", offset, 0, Long.MAX_VALUE - 1);
    }

    private void start(Start start) {
        switch (start) {
            case Start.Time(var wallMillis) ->
                require(wallMillis >= 0, "a start must not be before 1970: " + wallMillis + " ms");
            case Start.Ago(var millis) ->
                require(millis >= 0, "the duration of a start must not be negative: " + millis + " ms");
            case Start.Earliest _, Start.Latest _, Start.At _ -> {}
        }
    }

    private void amounts(int records, long bytes, long waitMillis) {
        positive("the number of jobs", records);
        positive("the number of bytes", bytes);
        require(waitMillis >= 0, "the wait must not be negative");
    }

    private void settlement(Settlement settlement) {
        require(settlement.count() > 0 && settlement.end() > 0, "a settlement must name a valid range of offsets");
        verdict(settlement.verdict());
    }

    private void verdict(LeaseVerdict verdict) {
        switch (verdict) {
            case LeaseVerdict.Retry retry ->
                time("the wait of a retry", retry.afterMillis().orElse(0), 0, QueueLimits.RETRY_MILLIS_MAX);
            case LeaseVerdict.Extend extend -> extend.millis().ifPresent(this::lease);
            case LeaseVerdict.Lost(var retry) -> verdict(retry);
            case LeaseVerdict.Done _,
                    LeaseVerdict.Bury _,
                    LeaseVerdict.GiveBack _,
                    LeaseVerdict.Unreadable _,
                    LeaseVerdict.Gone _ -> {}
        }
    }

    private void time(String what, long millis, long min, long max) {
        if (millis < min || millis > max) {
            require(
                    false,
                    "%s must be from %s to %s, not %s"
                            .formatted(what, showMillis(min), showMillis(max), showMillis(millis)));
        }
    }

    private void lease(long millis) {
        time("the lease", millis, 1, QueueLimits.LEASE_MILLIS_MAX);
    }

    private void positive(String what, long value) {
        if (value <= 0) {
            require(false, what + " must be positive, not " + value);
        }
    }

    private void within(String what, long value, long min, long max) {
        if (value < min || value > max) {
            require(false, "%s must be from %d to %d, not %d".formatted(what, min, max, value));
        }
    }

    private void require(boolean condition, String problem) {
        if (!condition && firstProblem.isEmpty()) {
            firstProblem = Optional.of(problem);
        }
    }
}
