package io.weirlog.metadata.core;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Fingerprints a command, to distinguish a retry from a reused request id. The proposer may fill in different ids,
/// epochs and defaults on each attempt, so the fingerprint covers only the operation and target that the client chose.
final class RequestSubject {
    private RequestSubject() {}

    /// Returns the fingerprint. It is part of the replicated state, so changing a command's text needs a new feature
    /// level. Collisions are possible but rare.
    static int of(MetadataCommand command) {
        return text(command).hashCode();
    }

    private static String text(MetadataCommand command) {
        return switch (command) { // No default: a new command must not compile without its subject.
            case MetadataCommand.CreateTopic create ->
                "create topic " + create.topic().name() + " of "
                        + create.topic().partitions();
            case MetadataCommand.CreateTopics create -> "create topics " + names(create.topics());
            case MetadataCommand.DeleteTopic delete -> "delete topic " + text(delete.topic());
            case MetadataCommand.DeleteTopics delete ->
                "delete topics "
                        + delete.topics().stream().map(RequestSubject::text).toList();
            case MetadataCommand.CreatePartitions create ->
                "grow " + text(create.topic()) + " to " + create.partitions();
            case MetadataCommand.AlterTopicConfigs alter -> "alter " + text(alter.topic()) + " " + keys(alter);
            case MetadataCommand.AlterSettings alter ->
                "settings of " + alter.node().map(Object::toString).orElse("all") + " " + alter.set() + alter.unset();
            case MetadataCommand.ElectLeaders elect -> "elect " + elect.kind();
            case MetadataCommand.AlterReassignments _ -> "reassign";
            case MetadataCommand.AlterRebalance alter ->
                switch (alter.request()) {
                    case RebalanceRequest.Start(var goal) -> "rebalance without " + goal.removed();
                    case RebalanceRequest.ChangeState(var state) -> "rebalance " + state;
                    case RebalanceRequest.Advance _ -> "advance rebalance";
                };
            case MetadataCommand.AlterArchive alter -> text(alter.request());
            case MetadataCommand.AlterTrash _ -> "trash";
            case MetadataCommand.AlterHistory alter -> text(alter.request());
            case MetadataCommand.AlterIsr alter -> "alter in-sync sets of " + alter.leader();
            case MetadataCommand.RegisterBroker register -> "register broker " + register.brokerId();
            case MetadataCommand.FenceBroker fence -> "fence broker " + fence.brokerId();
            case MetadataCommand.FenceBrokers fence ->
                "fence brokers "
                        + fence.lives().stream()
                                .map(MetadataCommand.BrokerLife::id)
                                .toList();
            case MetadataCommand.UnfenceBroker unfence -> "unfence broker " + unfence.brokerId();
            case MetadataCommand.DrainBroker drain -> "drain broker " + drain.brokerId();
            // Use UnfenceBroker's text, because that command cancelled drains before an upgrade that a retry may span.
            case MetadataCommand.CancelDrain cancel -> "unfence broker " + cancel.brokerId();
            case MetadataCommand.AlterCordon alter ->
                alter.action() + " " + alter.directories() + " of broker " + alter.brokerId();
            case MetadataCommand.AssignDirectories assign -> "directories of broker " + assign.brokerId();
            case MetadataCommand.RecordGeneration record -> "generation of broker " + record.brokerId();
            case MetadataCommand.UnregisterBroker unregister -> "unregister broker " + unregister.brokerId();
            case MetadataCommand.AllocateProducerIds allocate -> "producer ids for " + allocate.brokerId();
            case MetadataCommand.ReserveSchemaIds reserve -> "schema ids from " + reserve.first();
            case MetadataCommand.RegisterController register -> "register controller " + register.controllerId();
            case MetadataCommand.RegisterRoom register -> "room of node " + register.node();
            case MetadataCommand.UnregisterController unregister ->
                "unregister controller " + unregister.controllerId();
            case MetadataCommand.FinalizeFeatureLevel level -> "feature level " + level.level();
            case MetadataCommand.FinalizeWithRenames level -> "renames for feature level " + level.level();
            case MetadataCommand.AlterAccess alter -> text(alter.request());
            case MetadataCommand.AlterSite _ -> "site";
            case MetadataCommand.CheckState _ -> "check";
        };
    }

    /// Omits credentials, because a retrying client may have generated new ones.
    private static String text(AccessRequest request) {
        return switch (request) {
            case AccessRequest.AlterUser alter -> "alter user " + alter.user();
            case AccessRequest.DeleteUser(var user) -> "delete user " + user;
            case AccessRequest.CreateToken(var token) -> "create token " + token.id();
            case AccessRequest.RevokeToken(var id) -> "revoke token " + id;
            case AccessRequest.AlterRules(var remove, var add) ->
                "remove rules " + subjects(remove) + ", add " + subjects(add);
            case AccessRequest.CreateRole(var role) -> "create role " + role;
            case AccessRequest.DeleteRole(var role) -> "delete role " + role;
            case AccessRequest.GrantRole(var grant) -> "grant role " + grant.role() + " to " + grant.user();
            case AccessRequest.RevokeRole(var grant) -> "revoke role " + grant.role() + " from " + grant.user();
            case AccessRequest.ChangeOwnPassword(var user, var _) -> "change own password of " + user.user();
            case AccessRequest.CreateOwnToken(var token, var _) -> "create token " + token.id() + " of " + token.user();
            case AccessRequest.Follow follow -> "import " + follow.imports();
            case AccessRequest.AddSessionKey add -> "add session key of " + add.user();
            case AccessRequest.RevokeOwnToken(var user, var id) -> "revoke token " + id + " of " + user;
            case AccessRequest.AlterQuota(var entity, var _, var _) ->
                "alter quota " + text(entity.user()) + " " + text(entity.clientId());
            case AccessRequest.AlterCapacityQuota alter -> "alter capacity quota " + text(alter.subject());
        };
    }

    private static String text(ArchiveRequest request) {
        return switch (request) {
            case ArchiveRequest.RestoreTopic restore ->
                "restore topic " + restore.topic().name();
            case ArchiveRequest.RecordRestore _ -> "record a restore";
            case ArchiveRequest.UndeleteTopic undelete ->
                "restore topic " + undelete.topic().name();
            case ArchiveRequest.Adopt(var prefix) -> "adopt " + prefix;
            case ArchiveRequest.Claim _,
                    ArchiveRequest.Move _,
                    ArchiveRequest.TakeHeads _,
                    ArchiveRequest.Commit _,
                    ArchiveRequest.AdvanceStart _,
                    ArchiveRequest.Forget _ -> "archive";
        };
    }

    private static String text(HistoryRequest request) {
        return switch (request) {
            case HistoryRequest.Choose(var id, var broker) ->
                "choose " + broker + " for " + id.topicId().value() + " " + id.partition();
            case HistoryRequest.Proceed _ -> "proceed with recovery";
            case HistoryRequest.End _ -> "end recovery";
            case HistoryRequest.Save _ -> "savepoint";
            case HistoryRequest.Cut cut -> "cut " + cut.topic() + " at " + cut.ends();
            case HistoryRequest.BeginEra _, HistoryRequest.Open _, HistoryRequest.Report _, HistoryRequest.Settle _ ->
                "history";
        };
    }

    private static String text(CapacitySubject subject) {
        return switch (subject) {
            case CapacitySubject.DefaultUser() -> "by default";
            case CapacitySubject.User(var name) -> "of " + name;
            case CapacitySubject.Topics(var prefix) -> "for topics " + prefix;
        };
    }

    private static List<String> subjects(List<AccessRule> rules) {
        return rules.stream()
                .map(rule -> (rule.isForRole() ? "role " : "") + rule.principal() + " on "
                        + rule.resource().name())
                .toList();
    }

    private static String text(Optional<QuotaEntity.Name> name) {
        return name.map(known -> switch (known) {
                    case QuotaEntity.Name.Named(var text) -> "of " + text;
                    case QuotaEntity.Name.Default() -> "by default";
                })
                .orElse("of any");
    }

    /// Omits values, because a broker sets a config that the client deletes to its own default, if it has one.
    private static SortedSet<String> keys(MetadataCommand.AlterTopicConfigs alter) {
        var keys = new TreeSet<>(alter.delete());
        keys.addAll(alter.set().keySet());
        return keys;
    }

    private static String text(TopicRef topic) {
        return switch (topic) {
            case TopicRef.ByName(var name) -> "named " + name;
            case TopicRef.ById(var id) -> "with id " + id.value();
        };
    }

    private static List<String> names(List<NewTopic> topics) {
        return topics.stream().map(NewTopic::name).toList();
    }
}
