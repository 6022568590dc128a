package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.metadata.controller.LogReview;
import io.weirlog.metadata.image.HistoryPosition;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A cluster of three brokers with one partition on the first two, and the steps of a recovery.
abstract class RecoveryScenario {
    static final long NOW = 1_800_000_000_000L;
    final Cluster cluster = new Cluster();

    RecoveryScenario() {
        cluster.raiseLevel(4);
        cluster.register(1, 2, 3);
        cluster.create("t", 2, Map.of("unclean.leader.election.enable", "true"));
    }

    static MetadataCommand command(HistoryRequest request) {
        return new MetadataCommand.AlterHistory(Commands.request(), request);
    }

    /// Leaves a gap before the command, as Raft's own entries do.
    static MetadataImage after(MetadataImage image, MetadataCommand command) {
        return MetadataImage.of(
                MetadataMachine.apply(image.state(), image.index() + 3, command).state());
    }

    static MetadataCommand force(long millis) {
        return command(new HistoryRequest.Open(Optional.empty(), millis));
    }

    MetadataImage image() {
        return MetadataImage.of(cluster.state());
    }

    TopicPartition id() {
        return new TopicPartition(cluster.topic().id(), 0);
    }

    void report(int broker, boolean foreign, TopicPartition... ids) {
        var logs = Stream.of(ids)
                .map(id -> new HistoryRequest.FoundLog(id, "t", 7, 0, Map.of()))
                .toList();
        cluster.accepted(
                command(new HistoryRequest.Report(new BrokerId(broker), cluster.epoch(broker), foreign, logs, true)));
    }

    /// @param records the checksum of every batch
    /// @param epochs pairs of an epoch and its end, the latest first
    static LogReview.Log log(int broker, long records, int... epochs) {
        var ends = IntStream.range(0, epochs.length / 2)
                .mapToObj(i -> new LogEnd.EpochEnd(epochs[2 * i], epochs[2 * i + 1]))
                .toList();
        long end = ends.isEmpty() ? 0 : epochs[1];
        return new LogReview.Log(
                new LogEnd(new BrokerId(broker), 0, end, end, ends),
                LongStream.rangeClosed(1, end).boxed().collect(Collectors.toMap(offset -> offset, _ -> records)));
    }

    String review(LogReview.Log... logs) {
        var byBroker = Stream.of(logs).collect(Collectors.toMap(log -> log.end().broker(), log -> log));
        var verdict = new LogReview(image(), id(), byBroker).verdict();
        cluster.accepted(command(new HistoryRequest.Settle(verdict.stream().toList())));
        return verdict.map(one -> one.step() + " " + one.broker() + " " + one.discarded())
                .orElse("waits");
    }

    void secondBrokerReturnsFromAnotherHistory() {
        cluster.fence(2);
        cluster.accepted(command(new HistoryRequest.Open(Optional.of(new HistoryPosition(1, 2, 99)), NOW)));
        report(2, true, id());
        cluster.unfence(2);
        report(1, false, id());
    }

    void assertNeedsChoice(LogReview.Log... logs) {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        assertEquals("STOP 2 []", review(logs));
        assertEquals("CONFLICT 1 []", review(logs));
    }
}
