package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static io.weirlog.coordinator.queue.SimPartition.Kind.COMMITTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement.Outcome;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A queue that imports another one's export continues as that one would (Q15).
class ImportsTest {
    private static final Configurer CALLER = new Configurer("ann", Configurer.Login.USER, List.of(), "");

    private QueueBench source = new QueueBench();
    private QueueBench copy = new QueueBench();

    ImportsTest() {}

    @Test
    void theCopyHandsOutTheSameJobsWithTheSameAttempts() {
        for (int seed = 0; seed < 40; seed++) {
            var random = new Random(seed);
            source = new QueueBench();
            copy = new QueueBench();
            var keys = random.longs(40, 0, 5).toArray();
            var settings =
                    settings().ordered(random.nextBoolean()).attemptsMax(100).crashesMax(100);
            both(bench -> bench.mail.append(COMMITTED, keys));
            create(settings);
            for (int takes = random.nextInt(30); takes > 0; takes--) {
                var retry = new LeaseVerdict.Retry(OptionalLong.of(random.nextInt(2) * 5_000L), "");
                var verdicts = List.of(LeaseVerdict.DONE, retry, new LeaseVerdict.Lost(retry), LeaseVerdict.GIVE_BACK);
                source.take(1 + random.nextInt(4))
                        .forEach(range -> source.settle(range.settle(verdicts.get(random.nextInt(4)))));
            }

            assertEquals(new QueueReply.Controlled(export().size()), copy.ask(imported(export())));
            if (random.nextBoolean()) {
                copy.reload();
            }

            assertEquals(source.describe().backlog(), copy.describe().backlog(), "seed " + seed);
            assertEquals(drain(source, true), drain(copy, true), "seed " + seed);
            both(bench -> bench.pass(6_000));
            assertEquals(drain(source, true), drain(copy, true), "seed " + seed);
            var totals = copy.describe().totals();
            assertEquals(totals.intake().sum(), totals.done(), "seed " + seed);
        }
    }

    @Test
    void aHeldJobIsReadyInTheCopyEvenInItsLastAttempt() {
        both(bench -> QueueBench.put(bench.mail, 2));
        create(settings().attemptsMax(1));
        var held = source.take(1).getFirst();
        source.settle(source.take(1).getFirst().settle(LeaseVerdict.DONE));

        copy.ask(imported(export()));

        assertEquals(Outcome.STALE, copy.settle(held.settle(LeaseVerdict.DONE)));
        assertEquals(List.of("0:0#1"), drain(copy, false));
    }

    @Test
    void aDemotedSiteFinishesNoJobButConfirmsTheFinishedOnes() {
        QueueBench.put(source.mail, 2);
        source.create(settings());
        var early = source.take(1).getFirst().settle(LeaseVerdict.DONE);
        var late = source.take(1).getFirst().settle(LeaseVerdict.DONE);
        source.become(SiteView.Role.DEMOTING);
        source.ask(new QueueRequest.Control(QUEUE, source.id(), new QueueRequest.Action.SetPaused(true)));
        assertEquals(Outcome.SETTLED, source.settle(early));

        source.become(SiteView.Role.DEMOTED);

        assertEquals(Outcome.ALREADY_SETTLED, source.settle(early));
        assertEquals(Outcome.STALE, source.settle(late));
    }

    @Test
    void leasesNameTheEpochsOfTheCopy() {
        QueueBench.put(source.mail, 4);
        QueueBench.put(copy.mail, 2);
        copy.mail.elect(2, 0);
        QueueBench.put(copy.mail, 2);
        create(settings());
        source.take(4);

        copy.ask(imported(export()));

        assertEquals(
                List.of("0-2 in 0", "2-4 in 1"),
                copy.take(4).stream()
                        .map(range -> range.start() + "-" + range.end() + " in "
                                + range.epoch().value())
                        .toList());
    }

    @Test
    void anInterruptedImportSkipsNoJob() {
        both(bench -> QueueBench.put(bench.mail, 3));
        create(settings());
        source.take(1);
        source.settle(source.take(1).getFirst().settle(LeaseVerdict.DONE));
        copy.silent.add(copy.mail);
        int before = copy.log.size();
        var request = imported(export());
        copy.ask(request);

        // A large import has several parts. Its pages come after the seek, and before the cursors.
        var pages = copy.log.subList(before, copy.log.size()).stream()
                .filter(QueueRecord.PageChanged.class::isInstance)
                .map(QueueRecord.PageChanged.class::cast)
                .toList();
        copy.log.subList(before, copy.log.size()).clear();
        var generation = pages.getFirst().page().first().span().generation();
        copy.log.add(new QueueRecord.CursorChanged(
                QUEUE, copy.mail.id, Cursor.starting(generation, new Start.At(Offset.ZERO), Totals.ZERO)));
        copy.log.addAll(pages);
        copy.silent.clear();
        copy.reload();
        assertEquals(3, copy.describe().backlog().lag());

        copy.ask(request);
        assertEquals(List.of("0:0#2", "0:2#1"), drain(copy, false));
    }

    @Test
    void aQueueWithAnotherOrderOrWithoutMemoryOnlySeeks() {
        both(bench ->
                bench.mail.append(COMMITTED, LongStream.rangeClosed(1, 500).toArray()));
        source.create(settings().ordered(true));
        source.take(500);
        copy.create(settings());
        assertEquals(new QueueReply.Controlled(0), copy.ask(imported(export())));

        copy.ask(new QueueRequest.Alter(
                QUEUE, copy.id(), old -> old.toBuilder().ordered(true).build(), Map.of()));
        copy.budgetBytes = 100_000;
        assertEquals(new QueueReply.Controlled(0), copy.ask(imported(export())));
        assertEquals(500, copy.describe().backlog().lag());
    }

    @Test
    void anImportMustNotBeginBeforeItsExport() {
        both(bench -> QueueBench.put(bench.mail, 3));
        create(settings());
        source.settle(source.take(1).getFirst().settle(LeaseVerdict.DONE));
        source.take(1);
        var seek = new QueueRequest.Seek(
                QUEUE, copy.id(), Map.of(copy.mail.id, new Start.At(Offset.ZERO)), Optional.empty());

        assertEquals(
                QueueError.INVALID_REQUEST,
                copy.error(new QueueRequest.Import(seek, imported(export()).partitions(), CALLER)));
    }

    @Test
    void aKeyKeepsItsOrderAcrossThePartitionsOfAGrownTopic() {
        both(bench -> {
            bench.mail.append(COMMITTED, 7, 7);
            bench.mail.append(COMMITTED, 7);
            var added = bench.topics.addPartition("mail");
            added.append(SimPartition.Kind.ABORTED, 1, 1, 1);
            added.append(COMMITTED, 7);
        });
        source.topics.markGrown("mail");
        both(QueueBench::announceTopics);
        create(settings().ordered(true));
        var expected = List.of("0:0#1", "0:1#1", "0:2#1", "1:3#1");

        copy.ask(imported(export()));
        assertEquals(expected, drain(copy, false), "after an import");
        assertEquals(expected, drain(source, false), "after a creation");

        source.pass(2 * Growths.PRODUCER_LAG_MILLIS_MAX);
        source.ask(new QueueRequest.Seek(QUEUE, source.id(), Map.of(), Optional.of(Start.EARLIEST)));
        assertEquals(expected, drain(source, false), "after a seek");
    }

    @Test
    void aDyingJobAndAKickGoOn() {
        both(bench -> QueueBench.put(bench.mail, 2));
        create(settings().deadTopic(Optional.of("dead")));
        source.settle(source.take(2).getFirst().settle(new LeaseVerdict.Bury("why")));
        var dying = (QueueReply.Dying) source.ask(new QueueRequest.TakeDying(1, 1, 0, 1000));
        both(bench -> QueueBench.put(bench.dead, 1));
        source.settle(dying.ranges().getFirst().range().settle(LeaseVerdict.DONE));
        source.ask(new QueueRequest.Kick(QUEUE, source.id(), 1));

        copy.ask(imported(export()));

        assertEquals("dead 0-1", copy.text(copy.take(9)));
        var moved = ((QueueReply.Dying) copy.ask(new QueueRequest.TakeDying(9, 1000, 0, 1000))).ranges();
        assertEquals(
                List.of("1 why"),
                moved.stream()
                        .map(one -> one.range().start() + " " + one.death().reason())
                        .toList());
        assertTrue(copy.take(9).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aLetterThatWasKickedAloneNeitherRunsTwiceNorShortensAKick(int kicked) {
        create(settings().deadTopic(Optional.of("dead")));
        both(bench -> QueueBench.put(bench.dead, 7));
        for (long offset : List.of(1L, 5L, 2L, 6L)) {
            var single = Optional.of(new QueueRequest.Single(source.dead.id, offset + 1, false));
            source.ask(new QueueRequest.Kick(QUEUE, source.id(), Long.MAX_VALUE, Optional.empty(), single));
            if (offset == 5) {
                assertEquals(List.of("0:1#1", "0:5#1"), drain(source, false));
            }
        }
        if (kicked > 0) {
            source.ask(new QueueRequest.Kick(QUEUE, source.id(), kicked));
        }

        copy.ask(imported(export()));
        copy.pass(5000);

        var all = List.of("0:0#1", "0:2#1", "0:3#1", "0:4#1", "0:6#1");
        int ready = kicked > 0 ? 4 : 0;
        assertEquals(all.size() - ready, copy.describe().deadLetters());
        assertEquals(ready, copy.describe().backlog().lag());
        assertEquals(all.subList(0, ready), drain(copy, false));
        copy.ask(new QueueRequest.Kick(QUEUE, copy.id(), 99));
        assertEquals(all.subList(ready, all.size()), drain(copy, false));
    }

    private void both(Consumer<QueueBench> step) {
        List.of(source, copy).forEach(step);
    }

    /// Two clusters give their queues different incarnations.
    private void create(QueueSettings.Builder settings) {
        copy.id();
        both(bench -> bench.create(settings));
    }

    private Map<TopicPartition, Progress> export() {
        return ((QueueReply.Exported) source.ask(new QueueRequest.Export(QUEUE))).partitions();
    }

    private QueueRequest.Import imported(Map<TopicPartition, Progress> export) {
        var starts = new TreeMap<TopicPartition, Start>();
        source.describe()
                .partitions()
                .forEach(one ->
                        starts.put(one.partition(), new Start.At(one.start().orElseThrow())));
        var partitions = new TreeMap<TopicPartition, QueueRequest.Import.Partition>();
        export.forEach((id, progress) -> {
            var epochs = new TreeMap<Long, LeaderEpoch>();
            var ends = new TreeMap<Integer, Long>();
            copy.topics.partition(id).entries().forEach(entry -> ends.put(entry.epoch, entry.offset + 1L));
            ends.forEach((epoch, end) -> epochs.put(end, new LeaderEpoch(epoch)));
            partitions.put(id, new QueueRequest.Import.Partition(progress, epochs));
        });
        var seek = new QueueRequest.Seek(QUEUE, copy.id(), starts, Optional.empty(), true, Map.of(), Map.of());
        return new QueueRequest.Import(seek, partitions, CALLER);
    }

    /// Finishes the ready jobs one by one, and returns their places and attempts.
    ///
    /// @param byKey whether to keep only the order within each key
    private static List<String> drain(QueueBench bench, boolean byKey) {
        var jobs = new TreeMap<Long, List<String>>();
        for (var ranges = bench.take(1);
                !ranges.isEmpty();
                ranges = bench.take(1, ranges.getFirst().settle(LeaseVerdict.DONE))) {
            var job = ranges.getFirst();
            long offset = job.start().value();
            long key = bench.topics.partition(job.partition()).entries().get((int) offset).key;
            long line = key != 0 && bench.describe().settings().ordered() ? -key : offset;
            jobs.computeIfAbsent(byKey ? line : 0, _ -> new ArrayList<>())
                    .add(job.partition().partition() + ":" + offset + "#" + job.attempt() + (job.suspect() ? "!" : ""));
        }
        return jobs.values().stream().flatMap(List::stream).toList();
    }
}
