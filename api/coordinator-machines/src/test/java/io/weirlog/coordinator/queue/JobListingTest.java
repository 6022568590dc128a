package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static io.weirlog.coordinator.queue.SimPartition.Kind.ABORTED;
import static io.weirlog.coordinator.queue.SimPartition.Kind.COMMITTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.coordinator.queue.message.JobList.Job;
import io.weirlog.coordinator.queue.message.JobList.Place;
import io.weirlog.coordinator.queue.message.JobList.State;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobListingTest {
    private static final Set<String> TOPICS = Set.of("mail", "urgent", "dead");
    private static final Set<State> ALL = EnumSet.allOf(State.class);
    private static final Place FIRST = new Place("", 0, 0);
    private static final LeaseVerdict LATER = new LeaseVerdict.Retry(OptionalLong.of(60_000), "");

    private final QueueBench bench = new QueueBench();

    private static QueueRequest asking(Set<String> topics, Set<State> states, Place from, int jobsMax) {
        return new QueueRequest.Describe(QUEUE, Optional.of(new JobList.Query(topics, states, from, jobsMax)));
    }

    private List<Job> page(Set<String> topics, Set<State> states, Place from, int jobsMax) {
        var reply = (QueueReply.Described) bench.ask(asking(topics, states, from, jobsMax));
        return reply.jobs().orElseThrow().jobs();
    }

    private List<Job> all(Set<State> states, int pageSize) {
        var jobs = new ArrayList<Job>();
        for (var page = page(TOPICS, states, FIRST, pageSize); !page.isEmpty(); ) {
            assertTrue(page.size() <= pageSize);
            jobs.addAll(page);
            var last = page.getLast().place();
            page = page(TOPICS, states, new Place(last.topic(), last.partition(), last.offset() + 1), pageSize);
        }
        return jobs;
    }

    private static List<String> texts(List<Job> jobs) {
        return jobs.stream()
                .map(job -> "%s@%d %s %d %s"
                        .formatted(job.place().topic(), job.place().offset(), job.state(), job.attempts(), job.holder())
                        .strip())
                .toList();
    }

    @Test
    void unfinishedJobsAreListedWithTheirStatesAndOthersAreNot() {
        bench.create(settings().deadTopic(Optional.of("dead")));
        put(bench.mail, 5);
        bench.mail.append(ABORTED, 0);
        put(bench.mail, 2);
        Stream.of(LeaseVerdict.DONE, LATER, new LeaseVerdict.Bury(""))
                .forEach(verdict -> bench.settle(bench.take(1).getFirst().settle(verdict)));
        bench.take(1);
        bench.ask(new QueueRequest.Control(
                QUEUE, bench.id(), new QueueRequest.Action.DropJob(bench.mail.id, new Offset(6))));
        var jobs = all(ALL, 2);
        assertEquals(
                List.of(
                        "mail@1 WAITING 1",
                        "mail@2 DYING 1",
                        "mail@3 LEASED 1 worker",
                        "mail@4 READY 0",
                        "mail@7 READY 0"),
                texts(jobs));
        assertEquals(OptionalLong.of(60_000), jobs.getFirst().dueWallMillis());
    }

    @Test
    void onlyTheNamedTopicsAreListedAndPagesAreBounded() {
        bench.create(settings().topics(Map.of("mail", 0, "urgent", 1)));
        put(bench.mail, 1);
        put(bench.urgent, 1);
        assertEquals(List.of("mail@0 READY 0", "urgent@0 READY 0"), texts(all(ALL, 1)));
        assertEquals(List.of("urgent@0 READY 0"), texts(page(Set.of("urgent"), ALL, FIRST, 1)));
        assertEquals(QueueError.INVALID_REQUEST, bench.error(asking(TOPICS, ALL, FIRST, JobList.JOBS_MAX + 1)));
        assertEquals(QueueError.INVALID_REQUEST, bench.error(asking(TOPICS, ALL, FIRST, -1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aParkedBacklogIsListedAsItIsCounted(boolean ordered) {
        var random = new Random(1);
        bench.create(settings().ordered(ordered).attemptsMax(100));
        int jobs = 20_000;
        bench.mail.append(COMMITTED, random.longs(jobs, 1, 400).toArray());
        for (int turn = 0; turn < 300; turn++) {
            bench.take(50).forEach(range -> {
                if (random.nextInt(10) > 0) {
                    bench.settle(range.settle(LATER));
                }
            });
            bench.pass(250);
        }
        assertTrue(bench.log.stream().anyMatch(QueueRecord.PageChanged.class::isInstance), "no job was parked");
        var listed = all(ALL, 997);
        assertEquals(
                LongStream.range(0, jobs).boxed().toList(),
                listed.stream().map(job -> job.place().offset()).toList());
        var backlog = bench.describe().backlog();
        Map.of(
                        State.READY, backlog.unread() + backlog.ready(),
                        State.LEASED, backlog.leased(),
                        State.WAITING, backlog.waiting(),
                        State.BLOCKED, backlog.blocked())
                .forEach((state, count) -> {
                    var inState =
                            listed.stream().filter(job -> job.state() == state).toList();
                    assertEquals(count, inState.size(), state::name);
                    assertEquals(inState, all(Set.of(state), 500), state::name);
                });
    }
}
