package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicId;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Uuids;
import io.weirlog.simulation.WatchedLog.Entry;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.SchemaServiceGrpc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Judges the work of [MirrorWorkers] by Y3, and the schemas by Y4. The result of an input is a record with the same
/// value in the topic of results.
final class MirrorWorkOracle {
    private static final Pattern SCHEMA = Pattern.compile(MirrorClients.SCHEMA_PREFIX + "\\d+x");
    private static final List<String> INPUTS = List.of(MirrorWorkers.INPUT, MirrorWorkers.JOBS);

    private final MirrorSim sim;
    /// The inputs whose results the primary must get, with the times at which they were committed or put.
    private final Map<String, Long> owed = new TreeMap<>();

    private final Set<String> delayed = new TreeSet<>();
    /// The sites that have acknowledged a delayed job.
    private final Set<MirrorSite> delaying = new HashSet<>();

    private final Map<TopicId, Set<String>> results = new HashMap<>();
    private final Map<MirrorSite, Set<String>> schemas = new HashMap<>();
    /// The topics that a forced promotion has opened although its checkpoint lacked them.
    private final Set<TopicId> leftOut = new HashSet<>();
    /// The topics that were stopped at some time since the standby's last checkpoint.
    private final Set<String> stopped = new TreeSet<>();

    /// The values of the records whose schemas a forced promotion has lacked, in subjects that it named as stopped.
    private final Set<String> withoutSchema = new HashSet<>();

    /// The sites in which the operator has deleted the shared subject, with the versions that were copied already.
    private final Set<MirrorSite> emptied = new HashSet<>();

    private boolean hasFailedOver;
    private boolean areOffsetsNew;

    MirrorWorkOracle(MirrorSim sim) {
        this.sim = sim;
    }

    /// Takes a delayed job whose put the primary has acknowledged.
    void put(MirrorSite site, String value) {
        owed.putIfAbsent(value, site.nowMillis());
        delayed.add(value);
        delaying.add(site);
    }

    void committedInternally(WatchedLog log, Entry entry) {
        if (log.topic.name.equals(InternalTopics.SCHEMAS)) {
            SCHEMA.matcher(entry.value())
                    .results()
                    .forEach(found -> schemasOf(log.topic.site).add(found.group()));
        } else {
            areOffsetsNew |= log.topic.site.isStandby();
        }
    }

    private Set<String> schemasOf(MirrorSite site) {
        return schemas.computeIfAbsent(site, _ -> new TreeSet<>());
    }

    void committed(WatchedLog log, Entry entry, boolean isCopied) {
        var site = log.topic.site;
        if (log.topic.name.equals(MirrorWorkers.RESULTS)) {
            results.computeIfAbsent(log.topic.id, _ -> new HashSet<>()).add(entry.value());
        } else if (INPUTS.contains(log.topic.name) && !isCopied && site.equals(sim.primary())) {
            owed.putIfAbsent(entry.value(), entry.millis());
            checkDeliveredOnce(log.topic, entry);
        }
        // A planned promotion delivers overdue jobs before the operator counts its site as the primary.
        if (INPUTS.contains(log.topic.name)
                && !isCopied
                && (site.equals(sim.primary()) || !sim.oracle.isForced)
                && delayed.contains(entry.value())) {
            sim.oracle.fork.delivered(log.topic, entry);
        }
        var schema = SCHEMA.matcher(entry.value());
        if (isCopied && schema.find() && !mayConflict(entry)) {
            sim.world.count("mirror: record with a schema copied");
            check(
                    schemasOf(site).contains(schema.group()),
                    "Y4: %s has offset %s without its schema",
                    log,
                    entry.offset());
        }
    }

    /// A promotion has aborted records of this log.
    void aborted(WatchedLog log) {
        results.computeIfPresent(
                log.topic.id,
                (_, _) -> log.topic.entries().map(Entry::value).collect(Collectors.toCollection(HashSet::new)));
    }

    Set<String> delayed() {
        return delayed;
    }

    /// After a failover, both sites may have the same version of the shared subject with different schemas.
    private boolean mayConflict(Entry entry) {
        return hasFailedOver && entry.key().equals(MirrorClients.SHARED_SUBJECT);
    }

    /// Y9: a failback hands over each job that the former primary has not delivered.
    void failedBack(MirrorSite former) {
        if (sim.primary().topic(MirrorWorkers.JOBS).filter(this::wasLeftOut).isEmpty()) {
            var waiting = new TreeSet<>(delayed);
            former.topics.values().stream()
                    .filter(topic -> topic.name.equals(MirrorWorkers.JOBS))
                    .flatMap(topic -> topic.logs.stream())
                    .flatMap(log -> log.ever.stream())
                    .forEach(record -> waiting.remove(new Entry(record, 0, false).value()));
            waiting.forEach(job -> owed.putIfAbsent(job, former.nowMillis()));
            // A forced return may rest on a checkpoint from before the failback.
            if (delaying.contains(former) && !sim.has(MirrorTrait.FORCED_RETURN)) {
                former.topic(MirrorWorkers.JOBS).ifPresent(sim.oracle.fork::keepsJobs);
            }
        }
    }

    private void checkDeliveredOnce(WatchedTopic topic, Entry entry) {
        if (!hasFailedOver && delayed.contains(entry.value())) {
            sim.world.count("mirror: delayed job delivered");
            var times = topic.entries()
                    .filter(other -> other.value().equals(entry.value()))
                    .count();
            check(times == 1, "%s gets the delayed job %s again, although all switches were planned", topic, entry);
        }
    }

    void stored(MirrorSite site, String name, MirrorEntry entry) {
        if (entry.getTopic().getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED) {
            stopped.add(name);
        }
        if (entry.hasCheckpoint()) {
            stopped.clear();
            stopped.addAll(entry.getCheckpoint().getStoppedTopicsList());
            areOffsetsNew = true;
        }
        if (entry.hasCheckpoint() || entry.hasQueue()) {
            checkPositions(site);
        }
    }

    /// Checks the log starts and the stored queues of a standby.
    void checkPositions(MirrorSite standby) {
        for (var name : INPUTS) {
            standby.topic(name).ifPresent(topic -> topic.logs.forEach(log -> checkPosition(log, log.start, "start")));
        }
        for (var queue : standby.queues.values()) {
            for (var position : queue.getPositionsList()) {
                Uuids.topicId(position.getTopicId())
                        .map(standby.topics::get)
                        .flatMap(topic -> topic.log(position.getPartition()))
                        .ifPresent(log -> checkPosition(log, position.getOffset(), "queue"));
            }
        }
    }

    /// Asks the standby for the group's offsets after each change. It never returns.
    void auditGroup() {
        while (true) {
            sim.run.awaitNanos(() -> areOffsetsNew, Long.MAX_VALUE);
            areOffsetsNew = false;
            var standby = sim.other(sim.primary());
            var input = standby.topic(MirrorWorkers.INPUT).filter(this::isJudged);
            if (input.isPresent()) {
                var before = standby.checkpoint;
                var offsets = MirrorWorkers.offsets(standby).orElse(Map.of());
                if (before.equals(standby.checkpoint)) {
                    offsets.forEach(
                            (number, offset) -> checkPosition(input.get().logs.get(number), offset, "group"));
                }
            }
        }
    }

    private boolean isJudged(WatchedTopic input) {
        return input.site.isStandby() && input.site.checkpoint.isPresent() && input.isCopy() && !input.isDeleted;
    }

    private void checkPosition(WatchedLog copy, long position, String what) {
        if (!isJudged(copy.topic)) {
            return;
        }
        sim.world.count("mirror: position of a " + what + " judged");
        check(position <= copy.end, "Y3: the %s of %s is at %s, beyond the end %s", what, copy, position, copy.end);
        var source = sim.other(copy.topic.site).topic(copy.topic.name).flatMap(topic -> topic.log(copy.partition));
        var done = resultsIn(copy.topic.site);
        for (var entry : source.orElseThrow().committed.headMap(position).values()) {
            check(
                    !owed.containsKey(entry.value()) || done.contains(entry.value()),
                    "Y3: the %s of %s is at %s, but the standby lacks the result of %s",
                    what,
                    copy,
                    position,
                    entry);
        }
    }

    private Set<String> resultsIn(MirrorSite site) {
        return site.topic(MirrorWorkers.RESULTS)
                .map(topic -> results.get(topic.id))
                .orElse(Set.of());
    }

    /// Takes the checkpoint with which a forced promotion has begun, and forgives the work that it need not have.
    void failedOver(MirrorSite primary, MirrorCheckpoint checkpoint) {
        forgiveStoppedSubjects(primary);
        hasFailedOver = true;
        var named = checkpoint.getStoppedTopicsList();
        primary.living()
                .filter(topic -> named.contains(topic.name) || stopped.contains(topic.name))
                .forEach(topic -> leftOut.add(topic.id));
        var copied = new HashSet<String>();
        var deleted = new HashSet<String>();
        for (var name : INPUTS) {
            primary.topic(name).stream().flatMap(WatchedTopic::entries).forEach(entry -> copied.add(entry.value()));
            sim.other(primary).topic(name).stream()
                    .flatMap(topic -> topic.logs.stream())
                    .forEach(log -> log.committed.headMap(log.start).values().forEach(one -> deleted.add(one.value())));
        }
        // The oracle of Y2 has demanded that the mirror counts the deleted ones.
        owed.entrySet()
                .removeIf(input -> !copied.contains(input.getKey())
                        && (input.getValue() >= checkpoint.getRecoveryMillis() || deleted.contains(input.getKey())));
    }

    void deletesSubject(MirrorSite standby) {
        emptied.add(standby);
    }

    /// Y4 does not cover a stopped subject, and only a planned switch waits until none is stopped.
    private void forgiveStoppedSubjects(MirrorSite primary) {
        primary.topic(MirrorClients.TYPED).stream()
                .flatMap(WatchedTopic::entries)
                .filter(entry -> mayConflict(entry) && primary.registry.containsStoppedSubjects(entry.key()))
                .map(Entry::value)
                .filter(value -> emptied.contains(primary)
                        || SCHEMA.matcher(value)
                                .results()
                                .anyMatch(found -> !schemasOf(primary).contains(found.group())))
                .forEach(withoutSchema::add);
    }

    boolean wasLeftOut(WatchedTopic topic) {
        return leftOut.contains(topic.id);
    }

    /// Returns the inputs whose results the primary lacks.
    List<String> undone() {
        var done = resultsIn(sim.primary());
        return owed.keySet().stream().filter(value -> !done.contains(value)).toList();
    }

    /// Y4: asks the primary's registry for the id in each record. No fault is in force.
    void checkSchemaIds(MirrorSite primary) {
        var names = new TreeMap<Integer, Set<String>>();
        primary.topic(MirrorClients.TYPED).stream()
                .flatMap(WatchedTopic::entries)
                .filter(entry -> !withoutSchema.contains(entry.value()))
                .forEach(entry -> {
                    var id = ByteBuffer.wrap(entry.value().getBytes(StandardCharsets.ISO_8859_1))
                            .getInt(1);
                    SCHEMA.matcher(entry.value())
                            .results()
                            .forEach(found -> names.computeIfAbsent(id, _ -> new TreeSet<>())
                                    .add(found.group()));
                });
        names.forEach((id, meant) -> {
            var request = GetSchemaRequest.newBuilder().setId(id).build();
            sim.await(
                    () -> "Y4: the id " + id + " does not name " + meant + " in " + primary,
                    () -> primary.call(SchemaServiceGrpc.getGetSchemaMethod(), request)
                            .filter(found ->
                                    meant.stream().allMatch(found.getSchema().getText()::contains))
                            .isPresent());
        });
    }
}
