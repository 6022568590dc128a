package io.weirlog.metadata.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataCommand.CancelDrain;
import io.weirlog.metadata.command.MetadataCommand.DrainBroker;
import io.weirlog.metadata.command.MetadataCommand.FenceBroker;
import io.weirlog.metadata.command.MetadataCommand.FenceBrokers;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataCommand.UnfenceBroker;
import io.weirlog.metadata.command.MetadataCommand.UnregisterBroker;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Cordon;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Registers, fences, unfences, drains and unregisters brokers.
final class BrokerRules {
    private BrokerRules() {}

    /// Gives a new incarnation a new broker epoch, which fences requests of the previous one (R10). The same
    /// incarnation keeps its epoch and may correct its addresses.
    static Decision register(MetadataState state, RegisterBroker command) {
        var problems = new CommandProblems();
        check(state, command, problems);
        return problems.rejection().map(Decision::reject).orElseGet(() -> registered(state, command));
    }

    private static Decision registered(MetadataState state, RegisterBroker command) {
        var before = Optional.ofNullable(state.brokers().get(command.brokerId()));
        var sameLife = before.filter(broker -> broker.incarnation().equals(command.incarnation()));
        var epoch = sameLife.map(BrokerImage::epoch).orElseGet(() -> new BrokerEpoch(state.index()));
        var image = new BrokerImage(
                command.brokerId(),
                epoch,
                command.rack(),
                command.endpoints(),
                command.fenced(),
                sameLife.filter(BrokerImage::draining).isPresent(),
                command.incarnation(),
                command.directories(),
                command.features(),
                state.has(Feature.BOOT_IDS) ? command.bootId() : Optional.empty(),
                before.map(BrokerImage::cordon).orElse(Cordon.NONE));
        var reply = new MetadataReply.BrokerRegistered(epoch, state.index());
        if (before.equals(Optional.of(image))) {
            return new Decision(List.of(), reply);
        }
        var registered = new MetadataEvent.BrokerRegistered(image);
        var after = state.evolve(registered);
        var changes = new ArrayList<>(
                sameLife.isPresent()
                        ? PartitionRules.afterChange(after, image.id(), reason(image))
                        : PartitionRules.afterNewLife(after, image.id(), formerEnd(state, before, command)));
        GenerationRules.afterRegistration(state, image).ifPresent(changes::add);
        return decision(registered, changes, reply);
    }

    /// Returns how the previous shutdown affected each partition. A new broker counts as cleanly stopped.
    private static Function<TopicPartition, PreviousShutdown> formerEnd(
            MetadataState state, Optional<BrokerImage> before, RegisterBroker command) {
        return before.map(former -> DirectoryRules.formerEnds(state, former, command))
                .orElse(_ -> PreviousShutdown.CLEAN);
    }

    static Decision fence(MetadataState state, FenceBroker command) {
        return guarded(
                state,
                command.brokerId(),
                command.epoch(),
                broker -> changed(state, broker, broker.with(true, broker.draining()), ElectionReason.LEADER_GONE));
    }

    /// Skips brokers that are unknown, have another epoch or are already fenced.
    static Decision fenceTogether(MetadataState state, FenceBrokers command) {
        var events = new ArrayList<MetadataEvent>();
        var fenced = new HashSet<BrokerId>();
        var after = state;
        for (var life : command.lives()) {
            var broker = after.brokers().get(life.id());
            if (broker != null && broker.epoch().equals(life.epoch()) && !broker.fenced()) {
                var change = new MetadataEvent.BrokerChanged(broker.with(true, broker.draining()));
                after = after.evolve(change);
                events.add(change);
                fenced.add(life.id());
            }
        }
        events.addAll(PartitionRules.afterLossOf(after, fenced));
        return new Decision(events, new MetadataReply.Done(state.index()));
    }

    static Decision unfence(MetadataState state, UnfenceBroker command) {
        return guarded(
                state,
                command.brokerId(),
                command.epoch(),
                broker -> changed(state, broker, broker.with(false, false), ElectionReason.REPLICA_BACK));
    }

    static Decision drain(MetadataState state, DrainBroker command) {
        return guarded(
                state,
                command.brokerId(),
                command.epoch(),
                broker -> changed(state, broker, broker.with(broker.fenced(), true), ElectionReason.DRAINING));
    }

    static Decision cancelDrain(MetadataState state, CancelDrain command) {
        return guarded(
                state,
                command.brokerId(),
                command.epoch(),
                broker -> changed(state, broker, broker.with(broker.fenced(), false), reason(broker)));
    }

    static Decision unregister(MetadataState state, UnregisterBroker command) {
        return guarded(state, command.brokerId(), command.epoch(), broker -> {
            if (!broker.fenced()) {
                return Decision.reject(
                        RejectReason.BROKER_IN_SERVICE,
                        "broker %s is in service: stop it first".formatted(broker.id()));
            }
            int replicas = state.load(broker.id()).replicas();
            if (replicas > 0) {
                return Decision.reject(
                        RejectReason.BROKER_HAS_REPLICAS,
                        "broker %s holds %s replicas: move them to other brokers first"
                                .formatted(broker.id(), replicas));
            }
            return new Decision(
                    List.of(new MetadataEvent.BrokerUnregistered(broker.id())), new MetadataReply.Done(state.index()));
        });
    }

    private static Decision changed(MetadataState state, BrokerImage before, BrokerImage after, ElectionReason reason) {
        var reply = new MetadataReply.Done(state.index());
        if (before.equals(after)) {
            return new Decision(List.of(), reply);
        }
        var change = new MetadataEvent.BrokerChanged(after);
        return decision(change, PartitionRules.afterChange(state.evolve(change), after.id(), reason), reply);
    }

    private static Decision decision(MetadataEvent first, List<MetadataEvent> others, MetadataReply reply) {
        var events = new ArrayList<MetadataEvent>(1 + others.size());
        events.add(first);
        events.addAll(others);
        return new Decision(events, reply);
    }

    private static ElectionReason reason(BrokerImage broker) {
        return broker.fenced() ? ElectionReason.LEADER_GONE : ElectionReason.REPLICA_BACK;
    }

    /// Applies `rule` only if the broker epoch is current, so that a command for one incarnation cannot affect the next
    /// (R10).
    static Decision guarded(MetadataState state, BrokerId id, BrokerEpoch epoch, Function<BrokerImage, Decision> rule) {
        var broker = state.brokers().get(id);
        if (broker == null) {
            return Decision.reject(RejectReason.BROKER_NOT_FOUND, "there is no broker " + id);
        }
        if (!broker.epoch().equals(epoch)) {
            return Decision.reject(
                    RejectReason.STALE_BROKER_EPOCH,
                    "broker %s is in epoch %s, not %s".formatted(id, broker.epoch(), epoch));
        }
        return rule.apply(broker);
    }

    private static void check(MetadataState state, RegisterBroker command, CommandProblems problems) {
        BrokerId id = command.brokerId();
        var former = state.brokers().get(id);
        // Reject the delayed registration of a killed process, whose metadata predate its successor. It would fence the
        // successor, and look like an older copy of its disks.
        if (state.has(Feature.LATE_REGISTRATIONS_ARE_REFUSED)
                && former != null
                && !former.incarnation().equals(command.incarnation())
                && command.metadataIndex().orElse(Long.MAX_VALUE)
                        < former.epoch().value()) {
            problems.add(
                    RejectReason.STALE_BROKER_EPOCH,
                    "broker %s was registered in epoch %s, which this process has not seen",
                    id,
                    former.epoch());
        }
        if (former == null && state.brokers().size() >= MetadataLimits.BROKERS_MAX) {
            problems.add(
                    RejectReason.LIMIT_EXCEEDED,
                    "broker %s: the cluster has %s brokers already",
                    id,
                    MetadataLimits.BROKERS_MAX);
        }
        command.rack().ifPresent(rack -> {
            if (rack.isBlank() || rack.length() > MetadataLimits.RACK_CHARS_MAX) {
                problems.add(
                        RejectReason.INVALID_BROKER,
                        "broker %s: a rack has 1 to %s characters",
                        id,
                        MetadataLimits.RACK_CHARS_MAX);
            }
        });
        if (command.directories().size() > MetadataLimits.DIRECTORIES_PER_BROKER_MAX
                || Set.copyOf(command.directories()).size()
                        != command.directories().size()) {
            problems.add(
                    RejectReason.INVALID_BROKER,
                    "broker %s: at most %s log directories, each with an id of its own, are allowed",
                    id,
                    MetadataLimits.DIRECTORIES_PER_BROKER_MAX);
        }
        var checks = new NodeChecks(RejectReason.INVALID_BROKER, "broker " + id, problems);
        checks.checkEndpoints(command.endpoints());
        checks.checkFeatures(command.features(), state.featureLevel());
    }
}
