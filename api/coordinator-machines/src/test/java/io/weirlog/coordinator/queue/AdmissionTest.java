package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.TopicRights;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private final QueueBench bench = new QueueBench();

    AdmissionTest() {
        bench.create(QueueBench.settings().topics(Map.of("mail", 0, "urgent", 9)));
    }

    private RequestNumber take(Set<String> readable, Set<String> refused) {
        var wish = QueueRequest.Wish.of(10, Long.MAX_VALUE, 0).withRights(new TopicRights(readable, refused), 1_000);
        return bench.send(new QueueRequest.Take(QueueBench.QUEUE, bench.id(), 0, "", List.of(), wish));
    }

    private Optional<Set<String>> correction(RequestNumber take) {
        assertEquals(List.of(), bench.ranges(take));
        return ((QueueReply.Taken) bench.reply(take).orElseThrow()).topics();
    }

    private List<String> forbidden() {
        return bench.describe().partitions().stream()
                .filter(QueueDescription.Partition::forbidden)
                .map(QueueDescription.Partition::topic)
                .toList();
    }

    @Test
    void aTakeLeavesTheJobsThatItMayNotReadToTheTakesBehindIt() {
        var limited = take(Set.of("mail"), Set.of("urgent"));
        var other = take(Set.of("urgent"), Set.of("mail"));
        QueueBench.put(bench.urgent, 20);
        QueueBench.put(bench.mail, 1);
        assertEquals("urgent 0-10", bench.text(bench.ranges(other)));
        assertEquals("mail 0-1", bench.text(bench.ranges(limited)));
    }

    @Test
    void aTakeThatNamesOtherTopicsLearnsThoseOfTheQueue() {
        QueueBench.put(bench.urgent, 1);
        assertEquals(Optional.of(Set.of("mail", "urgent")), correction(take(Set.of("urgent"), Set.of())));
        var waiting = take(Set.of("mail"), Set.of("urgent"));
        bench.ask(new QueueRequest.Alter(
                QueueBench.QUEUE, bench.id(), _ -> QueueBench.settings().build(), Map.of()));
        assertEquals(Optional.of(Set.of("mail")), correction(waiting));
    }

    @Test
    void aTopicIsForbiddenWhileNoRecentWorkerMayReadIt() {
        assertEquals(List.of(), forbidden());
        take(Set.of("mail"), Set.of("urgent"));
        assertEquals(List.of("urgent"), forbidden());
        take(Set.of("urgent"), Set.of("mail"));
        assertEquals(List.of(), forbidden());
        bench.pass(Admission.ABSENT_MILLIS);
        take(Set.of("urgent"), Set.of("mail"));
        assertEquals(List.of("mail"), forbidden());
    }
}
