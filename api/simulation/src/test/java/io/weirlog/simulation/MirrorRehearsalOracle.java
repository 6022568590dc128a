package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.Savepoint;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Judges the rehearsals of one site by Y13 and R14. It hides them from the other oracles, which therefore demand that
/// the site goes on as if there had been none.
final class MirrorRehearsalOracle {
    /// Part of each value and name that a rehearsal writes.
    static final String WORD = "rehearsed";

    private final MirrorSite site;
    /// The metadata when the rehearsal got its savepoint.
    private Optional<MetadataImage> saved = Optional.empty();
    /// The first leader epoch of each partition after the last rehearsal.
    private final Map<TopicPartition, Integer> firstEpochs = new LinkedHashMap<>();
    /// The replicas of each life that have not been searched since then.
    private final Map<SimLife, Map<TopicPartition, Integer>> unsearched = new HashMap<>();

    private long metadataIndex;

    MirrorRehearsalOracle(MirrorSite site) {
        this.site = site;
    }

    /// Runs after each event of a broker. Returns whether a rehearsal may have changed the site.
    boolean hides(SimLife life) {
        var state = site.cluster.sim.metadata.latest();
        if (state.index() != metadataIndex) {
            metadataIndex = state.index();
            follow(MetadataImage.of(state));
        }
        if (saved.isPresent()) {
            checkStarts(life);
        } else if (!firstEpochs.isEmpty()) {
            unsearched
                    .computeIfAbsent(life, _ -> new LinkedHashMap<>(firstEpochs))
                    .entrySet()
                    .removeIf(one -> search(life, one.getKey(), one.getValue()));
        }
        return saved.isPresent();
    }

    /// Whether the view is of a leader that does not know yet that the rehearsal has ended.
    boolean isStale(TopicPartition id, PartitionView.Leading view) {
        return view.epoch().value() < firstEpochs.getOrDefault(id, 0);
    }

    private void follow(MetadataImage image) {
        if (saved.isEmpty() && image.topics().stream().anyMatch(Savepoint::covers)) {
            saved = Optional.of(image);
            site.world.count("mirror: rehearsal");
        } else if (saved.isPresent() && !image.isRehearsing()) {
            ended(saved.get(), image);
            saved = Optional.empty();
        }
    }

    private void ended(MetadataImage before, MetadataImage after) {
        check(before.site().term() == after.site().term(), "Y13: a rehearsal has changed the term of %s", site);
        for (var topic : site.living().toList()) {
            var configs = after.topic(topic.id).map(TopicImage::configs);
            check(configs.equals(Optional.of(topic.configs)), "Y13: a rehearsal leaves %s with %s", topic, configs);
        }
        for (var topic : after.topics()) {
            check(!topic.name().contains(WORD), "Y13: %s keeps the topic %s", site, topic.name());
            topic.partitions()
                    .forEach(one -> firstEpochs.put(
                            new TopicPartition(topic.id(), one.partition()),
                            one.leaderEpoch().value()));
        }
        check(
                after.trash().deleted().keySet().stream()
                        .allMatch(before.trash().deleted()::containsKey),
                "Y13: the trash of %s has a rehearsal's topic",
                site);
        before.topics()
                .forEach(topic ->
                        forgetLateCopies(topic.id(), Savepoint.of(topic).orElseThrow()));
        unsearched.clear();
    }

    /// A lagging broker may take a mirror's import between the savepoint's instant and its command.
    private void forgetLateCopies(TopicId id, Savepoint savepoint) {
        for (var log : site.watchedLogs(id)) {
            log.end = Math.min(log.end, savepoint.ends().get(log.partition));
            log.committed.tailMap(log.end).clear();
        }
    }

    private void checkStarts(SimLife life) {
        for (var topic : site.living().filter(one -> !one.isFrail()).toList()) {
            for (var log : topic.logs) {
                if (life.view(new TopicPartition(topic.id, log.partition)).orElse(null)
                        instanceof PartitionView.Leading view) {
                    check(
                            view.start().value() <= Math.max(log.start, log.ownStart),
                            "Y13: a rehearsal has deleted the records before %s of %s",
                            view.start(),
                            log);
                }
            }
        }
    }

    /// Returns whether the replica has taken a role since the rehearsal, and is free of its records.
    private boolean search(SimLife life, TopicPartition id, int firstEpoch) {
        if (!(life.view(id).orElse(null) instanceof PartitionView.Open view)
                || view.epoch().value() < firstEpoch) {
            return false;
        }
        var log = view.log();
        life.forEachBatch(log, log.logStartOffset().value(), log.logEndOffset().value(), batch -> {
            var text = StandardCharsets.ISO_8859_1.decode(batch.slice());
            check(
                    batch.leaderEpoch() >= firstEpoch || !text.toString().contains(WORD),
                    "Y13: %s in %s keeps a rehearsal's batch at offset %s (R14)",
                    log.directory(),
                    site,
                    batch.baseOffset());
        });
        return true;
    }

    /// Gets each record that is committed outside a rehearsal.
    void committed(WatchedLog log, WatchedLog.Entry entry) {
        check(
                !site.topics.containsKey(log.topic.id) || !entry.value().contains(WORD),
                "Y13: %s has %s outside a rehearsal",
                log,
                entry);
    }
}
