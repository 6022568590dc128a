package io.weirlog.cli.canary;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.cli.canary.Failure.Cause;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.LeaderDescription;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Keeps a probe running for each partition and for the group, and names the cause of their outages. One thread uses
/// it.
///
/// A run with `--for` ends with a last round trip in each partition. An outage can therefore prolong it by
/// `--max-outage`, or by twice that time if writes time out. A broker that leads none of the partitions is reported as
/// unchecked, and does not fail the run.
final class Canary implements AutoCloseable {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String GAP = "weirlog.canary.gap.seconds";

    private final WeirlogClient client;
    private final CanaryOptions options;
    private final MeterRegistry registry;
    private final Consumer<String> log;
    private final CanaryTopic topics;
    private final Findings findings;
    private final List<PartitionProbe> probes = new CopyOnWriteArrayList<>();
    private final List<LogEndProbe> ends = new ArrayList<>();
    private final GroupProbe group;
    private final Availability metadata;
    private final RunningClock clock;
    /// The checks whose current outage has been reported.
    private final Set<Availability> down = new HashSet<>();

    private Producer producer;
    private Optional<TopicDescription> topic = Optional.empty();
    private volatile List<BrokerId> unchecked = List.of();
    private long refreshNanos;
    private boolean reachable;
    private boolean growthFailed;

    Canary(WeirlogClient client, CanaryOptions options, MeterRegistry registry, Consumer<String> log) {
        this.client = client;
        this.options = options;
        this.registry = registry;
        this.log = log;
        clock = options.clock();
        metadata = new Availability("metadata", clock.nanos());
        topics = new CanaryTopic(client.admin(), options, log);
        findings = new Findings(registry, log);
        producer = producer(client, options);
        group = new GroupProbe(client.groups(), options, probes);
        Gauge.builder("weirlog.canary.brokers.unchecked", () -> unchecked.size())
                .register(registry);
        measure(metadata);
        measure(group.availability);
        group.start();
    }

    private static Producer producer(WeirlogClient client, CanaryOptions options) {
        return client.producer(ProducerOptions.builder()
                .linger(Duration.ZERO)
                .maxBlock(options.requestTimeout())
                .deliveryTimeout(options.requestTimeout())
                .build());
    }

    private void measure(Availability check) {
        Gauge.builder(GAP, () -> check.gap(clock.nanos()).toMillis() / 1000.0)
                .tag("check", check.name())
                .register(registry);
    }

    /// Runs until `isOver`, through all failures.
    void watch(BooleanSupplier isOver) throws CommandFailed {
        while (!isOver.getAsBoolean()) {
            tick();
        }
    }

    /// Runs until the first failure, or until `isOver` and a last round trip in each partition. The limit on outages
    /// bounds that last wait. A cancelled run fails, because it lacks its time or its last pass.
    ///
    /// @param isOver takes the time since all partitions first worked, so a slow start does not shorten the run
    void verify(Predicate<Duration> isOver, BooleanSupplier isCancelled) throws CommandFailed {
        BooleanSupplier isCutShort = () -> findings.verdict().isPresent() || isCancelled.getAsBoolean();
        watch(() -> isCutShort.getAsBoolean() || hasBegun());
        long beganNanos = clock.nanos();
        while (!isCutShort.getAsBoolean()) {
            if (isFinished()) {
                // An outage may have ended during the last look-up.
                reportOutages(false);
                return;
            }
            if (isOver.test(Duration.ofNanos(clock.nanos() - beganNanos))) {
                probes.forEach(PartitionProbe::finish);
            }
            tick();
        }
        if (findings.verdict().isEmpty()) {
            findings.add(List.of(new Failure(Cause.INTERRUPTED, "the run was stopped before its end")));
        }
    }

    private boolean hasBegun() {
        return !probes.isEmpty()
                && probes.stream().allMatch(probe -> probe.position().isPresent());
    }

    private boolean isFinished() {
        return !probes.isEmpty() && probes.stream().allMatch(PartitionProbe::isFinished) && group.isWorking();
    }

    private void tick() throws CommandFailed {
        LockSupport.parkNanos(TICK_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandFailed("interrupted");
        }
        reportOutages(clock.nanos() >= refreshNanos);
    }

    private void reportOutages(boolean isRefreshDue) throws CommandFailed {
        var begun = newOutages();
        // An outage needs a fresh look-up, which tells a cluster that is gone from a partition that is down.
        // A look-up that has just failed is not repeated: it would delay the report by another timeout.
        if ((!begun.isEmpty() && reachable) || isRefreshDue) {
            refresh();
            refreshNanos = clock.nanos() + options.refresh().toNanos();
        }
        begun.stream().map(this::diagnose).distinct().forEach(failure -> findings.add(List.of(failure)));
    }

    private List<Outage> newOutages() {
        var begun = new ArrayList<Outage>();
        probes.forEach(
                probe -> newOutage(probe.availability, probe.gapEndNanos()).ifPresent(begun::add));
        newOutage(metadata, clock.nanos()).ifPresent(begun::add);
        // The group has nothing to commit before the first read.
        if (probes.stream().anyMatch(probe -> probe.position().isPresent())) {
            newOutage(group.availability, clock.nanos()).ifPresent(begun::add);
        } else {
            group.availability.succeeded(clock.nanos());
        }
        return begun;
    }

    private Optional<Outage> newOutage(Availability check, long nowNanos) {
        var error = check.error();
        if (check.takeGap(nowNanos).compareTo(options.outageMax()) > 0
                || error.filter(Failure::isDenial).isPresent()) {
            return down.add(check) ? Optional.of(new Outage(check, error)) : Optional.empty();
        }
        if (down.remove(check)) {
            log.accept("available again: " + check.name());
        }
        return Optional.empty();
    }

    private Failure diagnose(Outage outage) {
        var where = probes.stream()
                .filter(probe -> probe.availability.equals(outage.check()))
                .map(probe ->
                        leader(probe).map(broker -> " (broker " + broker + ")").orElse(" (no leader)"))
                .collect(Collectors.joining());
        return outage.diagnose(metadata.error(), where, options.outageMax());
    }

    private void refresh() throws CommandFailed {
        reachable = false;
        try {
            var brokers = client.admin().describeCluster().brokers();
            reachable = true;
            var found = topics.open(brokers);
            if (topic.isPresent() && !topic.get().id().equals(found.id())) {
                // The loss decides a run with --for, whatever may be wrong with the new topic.
                startOver();
                return;
            }
            topics.check(found, brokers);
            if (found.configs().isEmpty()) {
                metadata.failed(new Failure(
                        Cause.DENIED,
                        "the canary needs DESCRIBE_CONFIGS on topic " + found.name() + " to know its retention"));
                return;
            }
            metadata.succeeded(clock.nanos());
            follow(grown(found, brokers));
            var leaders =
                    probes.stream().flatMap(probe -> leader(probe).stream()).collect(Collectors.toSet());
            unchecked = brokers.stream()
                    .map(BrokerDescription::id)
                    .filter(id -> !leaders.contains(id))
                    .toList();
        } catch (WeirlogException e) {
            if (topic.isEmpty() && metadata.error().isEmpty() && !Failure.of(e).isDenial()) {
                log.accept("waiting for the cluster: " + e.getMessage());
            }
            metadata.failed(lookUpFailure(e));
        }
    }

    /// A missing topic is reported only with an outage, because one lagging broker may not know it.
    private Failure lookUpFailure(WeirlogException error) {
        if (reachable && topic.isPresent() && topics.wasMissing()) {
            return topics.deleted(", and was not created again: " + error.getMessage());
        }
        var failure = Failure.of(error);
        return reachable || failure.isDenial() ? failure : new Failure(Cause.UNREACHABLE, failure.detail());
    }

    private void startOver() {
        findings.add(List.of(topics.deleted("")));
        metadata.succeeded(clock.nanos());
        topic = Optional.empty();
        dropProbes();
        producer = producer(client, options);
    }

    private TopicDescription grown(TopicDescription found, List<BrokerDescription> brokers) {
        try {
            var grown = topics.grow(found, brokers);
            growthFailed = false;
            return grown;
        } catch (WeirlogException e) {
            if (!growthFailed) {
                log.accept("no partition was added for a new broker: " + e.getMessage());
            }
            growthFailed = true;
            return found;
        }
    }

    private void follow(TopicDescription found) {
        topic = Optional.of(found);
        while (probes.size() < found.partitions().size()) {
            var probe = new PartitionProbe(client::consumer, producer, options, probes.size(), findings, registry);
            measure(probe.availability);
            probes.add(probe);
            probe.start();
            var ref = List.of(probe.partition);
            ends.add(new LogEndProbe(probe, end -> client.admin().listOffsets(ref, StartAt.offset(end)), options));
            ends.getLast().start();
        }
        probes.forEach(probe -> probe.setRetention(CanaryTopic.retention(found)));
    }

    private void dropProbes() {
        ends.forEach(Probe::stop);
        ends.clear();
        for (var probe : probes) {
            probe.stop();
            down.remove(probe.availability);
            registry.find(GAP).tag("check", probe.availability.name()).meters().forEach(registry::remove);
        }
        probes.clear();
        producer.close(Duration.ZERO);
    }

    private Optional<BrokerId> leader(PartitionProbe probe) {
        int number = probe.partition.partition();
        // A lagging broker may not know the newest partitions.
        return topic.filter(known -> number < known.partitions().size())
                .flatMap(known -> known.partitions().get(number).leader())
                .map(LeaderDescription::broker);
    }

    CanaryReport report() {
        var rows = probes.stream().map(probe -> probe.row(leader(probe))).toList();
        // The probes still run. The verdict is read last, so that it covers each counted anomaly.
        var anomalies = findings.anomalies();
        var failure = findings.verdict();
        if (failure.isEmpty() && !hasBegun()) {
            failure = Optional.of(new Failure(Cause.UNAVAILABLE, "stopped before each partition returned a record"));
        }
        return new CanaryReport(rows, unchecked, anomalies, failure);
    }

    @Override
    public void close() {
        group.stop();
        try {
            if (reachable) {
                group.deleteOffsets();
            }
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_GROUP) {
                log.accept("the offsets of group " + options.topic() + " remain: " + e.getMessage());
            }
        } finally {
            dropProbes();
        }
    }
}
