package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.EvacuationPlanner;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.Election;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/// A machine at work, and the short words of a test for what is done to it.
final class Cluster {
    private MetadataState state = MetadataState.EMPTY;

    MetadataState state() {
        return state;
    }

    Applied apply(MetadataCommand command) {
        var applied = MetadataMachine.apply(state, state.index() + 1, command);
        state = applied.state();
        return applied;
    }

    /// Applies a command that is not refused.
    Applied accepted(MetadataCommand command) {
        var applied = apply(command);
        assertFalse(applied.reply() instanceof MetadataReply.Rejected, () -> command + ": " + applied.reply());
        return applied;
    }

    MetadataReply.Rejected rejection(MetadataCommand command) {
        return assertInstanceOf(MetadataReply.Rejected.class, apply(command).reply(), command::toString);
    }

    void register(int... brokers) {
        for (int broker : brokers) {
            accepted(Commands.register(broker));
        }
    }

    /// `t` with one partition on the brokers from 1 on.
    TopicId create(String name, int replicas, Map<String, String> configs) {
        var command = Commands.create(name, 1, replicas, configs);
        accepted(command);
        return command.topic().topicId();
    }

    BrokerEpoch epoch(int broker) {
        return Optional.ofNullable(state.brokers().get(new BrokerId(broker)))
                .orElseThrow()
                .epoch();
    }

    Applied fence(int broker) {
        return accepted(Commands.fence(broker, epoch(broker)));
    }

    Applied unfence(int broker) {
        return accepted(Commands.unfence(broker, epoch(broker)));
    }

    Applied drain(int broker) {
        return accepted(Commands.drain(broker, epoch(broker)));
    }

    /// A new life after an unclean stop, at once in service.
    Applied restart(int broker) {
        return accepted(Commands.register(broker));
    }

    Applied restartAfterCleanStop(int broker, BrokerEpoch stopped) {
        return restartAfterCleanStop(broker, stopped, List.of());
    }

    Applied restartAfterCleanStop(int broker, BrokerEpoch stopped, List<UUID> directories) {
        return accepted(registration(broker, new UUID(7, state.index()))
                .cleanlyStopped(Optional.of(stopped))
                .directories(directories)
                .features(FeatureRange.FIRST)
                .build());
    }

    /// `leader` asks for this in-sync set of the first partition.
    Applied alterIsr(int leader, int... inSync) {
        var members = Arrays.stream(inSync)
                .mapToObj(member -> new IsrChange.Member(new BrokerId(member), epoch(member)))
                .toList();
        var change = new IsrChange(
                new TopicPartition(topic().id(), 0),
                partition().leaderEpoch(),
                partition().partitionEpoch(),
                members);
        return accepted(
                new MetadataCommand.AlterIsr(Commands.request(), new BrokerId(leader), epoch(leader), List.of(change)));
    }

    TopicImage topic() {
        return state.topics().byName("t").orElseThrow();
    }

    PartitionImage partition() {
        return topic().partitions().getFirst();
    }

    /// Of each partition that changed.
    static List<Optional<Election>> elections(Applied applied) {
        return applied.events().stream()
                .filter(MetadataEvent.PartitionChanged.class::isInstance)
                .map(event -> ((MetadataEvent.PartitionChanged) event).election())
                .toList();
    }

    void assertPartition(String expected) {
        var partition = partition();
        assertEquals(
                expected,
                "leader %s, epoch %s, change %d, in sync %s, eligible %s"
                        .formatted(
                                partition.leader().map(BrokerId::toString).orElse("-"),
                                partition.leaderEpoch(),
                                partition.partitionEpoch(),
                                partition.inSyncReplicas(),
                                partition.eligibleLeaderReplicas()));
    }

    ReassignmentPlan evacuation(BrokerId broker, Survey survey, Predicate<TopicImage> growing) {
        var targets = EvacuationPlanner.targets(MetadataImage.of(state()), broker, survey, 100);
        return ReassignmentPlan.evacuation(state(), broker, growing, targets);
    }

    void raiseLevel(int level) {
        accepted(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), level));
    }

    void acceptAccess(AccessRequest... requests) {
        for (var request : requests) {
            accepted(new MetadataCommand.AlterAccess(Commands.request(), request));
        }
    }

    void refuseAccess(RejectReason reason, AccessRequest request) {
        var refusal = rejection(new MetadataCommand.AlterAccess(Commands.request(), request));
        assertEquals(reason, refusal.reason(), refusal::message);
    }
}
