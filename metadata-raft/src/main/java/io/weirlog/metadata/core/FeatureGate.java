package io.weirlog.metadata.core;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.AllocateProducerIds;
import io.weirlog.metadata.command.MetadataCommand.AlterAccess;
import io.weirlog.metadata.command.MetadataCommand.AlterArchive;
import io.weirlog.metadata.command.MetadataCommand.AlterCordon;
import io.weirlog.metadata.command.MetadataCommand.AlterIsr;
import io.weirlog.metadata.command.MetadataCommand.AlterReassignments;
import io.weirlog.metadata.command.MetadataCommand.AlterRebalance;
import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.command.MetadataCommand.AlterTopicConfigs;
import io.weirlog.metadata.command.MetadataCommand.AssignDirectories;
import io.weirlog.metadata.command.MetadataCommand.CancelDrain;
import io.weirlog.metadata.command.MetadataCommand.CheckState;
import io.weirlog.metadata.command.MetadataCommand.CreatePartitions;
import io.weirlog.metadata.command.MetadataCommand.CreateTopic;
import io.weirlog.metadata.command.MetadataCommand.CreateTopics;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopic;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopics;
import io.weirlog.metadata.command.MetadataCommand.DrainBroker;
import io.weirlog.metadata.command.MetadataCommand.ElectLeaders;
import io.weirlog.metadata.command.MetadataCommand.FenceBroker;
import io.weirlog.metadata.command.MetadataCommand.FenceBrokers;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataCommand.RecordGeneration;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataCommand.RegisterController;
import io.weirlog.metadata.command.MetadataCommand.UnfenceBroker;
import io.weirlog.metadata.command.MetadataCommand.UnregisterBroker;
import io.weirlog.metadata.command.MetadataCommand.UnregisterController;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.FeatureRange;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps commands that older voters do not understand out of the log. A voter that cannot read an entry stops, and one
/// that ignores part of an entry diverges from the others.
///
/// The gate is checked twice: before a command is proposed, where the rejection can name what is missing, and when the
/// state machine applies it.
public final class FeatureGate {
    private FeatureGate() {}

    /// Returns a rejection if the command needs a higher level than `featureLevel`, or empty if it may be proposed.
    public static Optional<MetadataReply.Rejected> refusal(int featureLevel, MetadataCommand command) {
        return refusalOfCommand(featureLevel, command).or(() -> switch (command) {
            case CreateTopic create ->
                refusalOfConfigs(featureLevel, create.topic().configs());
            case CreateTopics create ->
                create.topics().stream()
                        .flatMap(topic -> refusalOfConfigs(featureLevel, topic.configs()).stream())
                        .findFirst();
            case AlterTopicConfigs alter -> refusalOfConfigs(featureLevel, alter.set());
            case RegisterBroker _,
                    AlterSettings _,
                    FenceBroker _,
                    FenceBrokers _,
                    UnfenceBroker _,
                    DrainBroker _,
                    CancelDrain _,
                    MetadataCommand.RegisterRoom _,
                    AlterCordon _,
                    RecordGeneration _,
                    AssignDirectories _,
                    UnregisterBroker _,
                    AlterIsr _,
                    ElectLeaders _,
                    AlterReassignments _,
                    AlterRebalance _,
                    AlterArchive _,
                    MetadataCommand.AlterTrash _,
                    MetadataCommand.AlterHistory _,
                    MetadataCommand.ReserveSchemaIds _,
                    MetadataCommand.AlterSite _,
                    AllocateProducerIds _,
                    DeleteTopic _,
                    DeleteTopics _,
                    CreatePartitions _,
                    RegisterController _,
                    UnregisterController _,
                    FinalizeFeatureLevel _,
                    MetadataCommand.FinalizeWithRenames _,
                    AlterAccess _,
                    CheckState _ -> Optional.empty();
        });
    }

    /// The state machine's check. It omits configs, because the machine rejects those of higher levels as unknown.
    static Optional<MetadataReply.Rejected> refusalOfCommand(int featureLevel, MetadataCommand command) {
        int since = since(command);
        return since <= featureLevel ? Optional.empty() : Optional.of(refusal(featureLevel, since, "this request"));
    }

    /// Returns the feature level that a command needs, given the fields that it has set. A field that older voters can
    /// ignore needs no level, because its rule checks [MetadataState#has].
    private static int since(MetadataCommand command) {
        return switch (command) { // No default: a new command must not compile without its level.
            case CreatePartitions create when create.ifMirror().isPresent() -> Feature.MIRRORS.since();
            case AlterTopicConfigs alter when alter.ifMirror().isPresent() -> Feature.MIRRORS.since();
            case RegisterBroker _,
                    FenceBroker _,
                    UnfenceBroker _,
                    DrainBroker _,
                    UnregisterBroker _,
                    AlterIsr _,
                    ElectLeaders _,
                    AlterReassignments _,
                    AllocateProducerIds _,
                    CreateTopic _,
                    DeleteTopic _,
                    CreateTopics _,
                    DeleteTopics _,
                    CreatePartitions _,
                    AlterTopicConfigs _,
                    RegisterController _,
                    UnregisterController _,
                    FinalizeFeatureLevel _,
                    MetadataCommand.FinalizeWithRenames _,
                    CheckState _ -> FeatureRange.FIRST_LEVEL;
            case FenceBrokers _ -> Feature.BROKERS_ARE_FENCED_TOGETHER.since();
            case AlterArchive(var _, ArchiveRequest.Move _), AlterArchive(var _, ArchiveRequest.TakeHeads _) ->
                Feature.ARCHIVE_OWNERS.since();
            case MetadataCommand.AlterTrash(var _, TrashRequest.KeepMarkers _) -> Feature.TRASHED_MARKERS.since();
            case MetadataCommand.AlterTrash _ -> Feature.TRASH.since();
            case MetadataCommand.AlterHistory(var _, HistoryRequest.Cut _),
                    MetadataCommand.AlterHistory(var _, HistoryRequest.Save _) -> Feature.REHEARSALS.since();
            case MetadataCommand.AlterHistory _ -> Feature.HISTORY.since();
            case MetadataCommand.ReserveSchemaIds _ -> Feature.SCHEMAS.since();
            case AlterArchive(var _, ArchiveRequest.RecordRestore _) -> Feature.RECORDED_RESTORES.since();
            case AlterArchive(var _, ArchiveRequest.RestoreTopic restore)
            when restore.origin().isPresent() -> Feature.RECORDED_RESTORES.since();
            case AlterArchive _ -> Feature.ARCHIVE.since();
            case AlterRebalance _ -> Feature.REBALANCING.since();
            case AlterAccess alter -> feature(alter.request()).since();
            case MetadataCommand.AlterSite _ -> Feature.SITES.since();
            case AlterSettings _ -> Feature.SETTINGS.since();
            case MetadataCommand.RegisterRoom _ -> Feature.NODE_ROOM.since();
            case AlterCordon _ -> Feature.CORDONS.since();
            case CancelDrain _ -> Feature.DRAINS_ARE_CANCELLED_IN_THE_LOG.since();
            case AssignDirectories _ -> Feature.REPLICA_DIRECTORIES.since();
            case RecordGeneration _ -> Feature.DIRECTORY_GENERATIONS.since();
        };
    }

    private static Feature feature(AccessRequest request) {
        return switch (request) {
            case AccessRequest.AlterUser _, AccessRequest.DeleteUser _, AccessRequest.RevokeToken _ -> Feature.ACCESS;
            case AccessRequest.CreateToken(var token) when token.lifetimeMillis() != 0 -> Feature.TOKEN_LIFETIMES;
            case AccessRequest.CreateOwnToken(var token, var _)
            when token.lifetimeMillis() != 0 -> Feature.TOKEN_LIFETIMES;
            case AccessRequest.CreateToken(var token) -> token.selfIssued() ? Feature.SELF_SERVICE : Feature.ACCESS;
            // An older voter would read a role's rule as one for the user of that name.
            case AccessRequest.AlterRules(var remove, var add) ->
                Stream.concat(remove.stream(), add.stream()).anyMatch(AccessRule::isForRole)
                        ? Feature.ROLES
                        : Feature.ACCESS;
            case AccessRequest.CreateRole _,
                    AccessRequest.DeleteRole _,
                    AccessRequest.GrantRole _,
                    AccessRequest.RevokeRole _ -> Feature.ROLES;
            case AccessRequest.ChangeOwnPassword _, AccessRequest.CreateOwnToken _, AccessRequest.RevokeOwnToken _ ->
                Feature.SELF_SERVICE;
            case AccessRequest.AlterQuota(var _, var set, var delete) ->
                set.containsKey(QuotaKey.REQUEST_PERCENTAGE) || delete.contains(QuotaKey.REQUEST_PERCENTAGE)
                        ? Feature.REQUEST_PERCENTAGE
                        : Feature.ACCESS;
            case AccessRequest.Follow _ -> Feature.COPIED_ACCESS;
            case AccessRequest.AddSessionKey _ -> Feature.PASSWORD_DETAILS;
            case AccessRequest.AlterCapacityQuota alter ->
                CapacityRules.concernsSchemas(alter) ? Feature.SCHEMA_QUOTAS : Feature.CAPACITY_QUOTAS;
        };
    }

    private static Optional<MetadataReply.Rejected> refusalOfConfigs(int featureLevel, Map<String, String> configs) {
        return TopicConfigs.keys().values().stream()
                .filter(key -> key.since() > featureLevel)
                .filter(key ->
                        configs.containsKey(key.name()) || configs.containsKey(TopicConfigs.inherited(key.name())))
                .findFirst()
                .map(key -> refusal(featureLevel, key.since(), key.name()));
    }

    /// Returns the rejection of something that needs the level `since`.
    public static MetadataReply.Rejected refusal(int featureLevel, int since, String what) {
        return new MetadataReply.Rejected(
                RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                "%s needs feature level %s, and the cluster works at %s: once all nodes run a version that supports it, raise the level with: weirlog cluster upgrade"
                        .formatted(what, since, featureLevel));
    }

    /// Raises the level, once all of the cluster's nodes support the new one.
    static Decision finalizeLevel(MetadataState state, FinalizeFeatureLevel command) {
        int level = command.level();
        var problems = new CommandProblems();
        if (level < state.featureLevel()) {
            problems.add(
                    RejectReason.INVALID_FEATURE_LEVEL,
                    "the cluster works at feature level %s and cannot go back to %s",
                    state.featureLevel(),
                    level);
        }
        // Fenced brokers count too, because they may return. Unregister a broker that is gone for good.
        state.brokers().values().forEach(broker -> check("broker " + broker.id(), broker.features(), level, problems));
        state.controllers()
                .values()
                .forEach(controller -> check("controller " + controller.id(), controller.features(), level, problems));
        if (problems.isEmpty() && brings(Feature.ONE_SET_OF_DEFAULTS, state, level)) {
            checkInSync(state.evolve(new MetadataEvent.FeatureLevelFinalized(level)), problems);
        }
        return problems.rejection().map(Decision::reject).orElseGet(() -> finalized(state, command));
    }

    private static void check(String node, FeatureRange features, int level, CommandProblems problems) {
        if (!features.includes(level)) {
            problems.add(
                    RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                    "%s supports feature level %s, not %s: upgrade or unregister it",
                    node,
                    features,
                    level);
        }
    }

    /// Keeps the raise itself from refusing a write.
    private static void checkInSync(MetadataState raised, CommandProblems problems) {
        for (var topic : raised.topics().byNames()) {
            var rules = ReplicationRules.of(raised, topic);
            for (var partition : topic.partitions()) {
                int inSync = partition.inSyncReplicas().size();
                if (inSync < rules.minInSync(partition)) {
                    problems.add(
                            RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                            "partition %s-%s has %s of the %s in-sync replicas that it needs at level %s: start its"
                                    + " brokers, and wait until they have caught up",
                            topic.name(),
                            partition.partition(),
                            inSync,
                            rules.minInSync(partition),
                            raised.featureLevel());
                }
            }
        }
    }

    private static boolean brings(Feature feature, MetadataState state, int level) {
        return feature.isIn(level) && !state.has(feature);
    }

    private static Decision finalized(MetadataState state, FinalizeFeatureLevel command) {
        int level = command.level();
        var events = new ArrayList<MetadataEvent>();
        if (level != state.featureLevel()) {
            events.add(new MetadataEvent.FeatureLevelFinalized(level));
        }
        if (brings(Feature.HISTORY, state, level)) {
            var history = state.history().with(HistoryRules.era(command.requestId(), state.index() - 1), 0);
            events.add(new MetadataEvent.HistoryChanged(history));
        }
        if (brings(Feature.ONE_SET_OF_DEFAULTS, state, level)) {
            events.addAll(SafeDefaults.retirement(state));
        }
        return new Decision(events, new MetadataReply.Done(state.index()));
    }
}
