package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.image.ClusterRestore;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RetiredKeys;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.RestoreOverview;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The users, rules, quotas and settings of a backup that this cluster lacks. A restore changes no existing entry, and
/// adds none twice: an entry that is gone again was deleted on purpose.
final class MissingEntries {
    /// This many rules fit into one metadata command, even with the longest names.
    private static final int RULES_PER_COMMAND = 100;

    private final Optional<ClusterRestore> progress;
    private final List<Change> rights = new ArrayList<>();
    private final List<Change> quotas = new ArrayList<>();
    private final Map<String, String> settings;
    private final List<Long> present = new ArrayList<>();
    private final List<AccessRule> rules;
    private final int users;

    /// A request, and the fingerprints of the entries that it adds.
    record Change(AccessRequest request, List<Long> fingerprints) {}

    MissingEntries(MetadataImage backup, MetadataImage cluster, Optional<ClusterRestore> progress) {
        this.progress = progress;
        var old = backup.access();
        var own = cluster.access();
        Predicate<String> isDeletedRole =
                role -> isRestored(fingerprint("role", role)) && !own.roles().exists(role);
        for (var role : old.roles().names()) {
            add(rights, fingerprint("role", role), own.roles().exists(role), new AccessRequest.CreateRole(role));
        }
        old.roles()
                .grants()
                .filter(grant -> !isDeletedRole.test(grant.role()))
                .forEach(grant -> add(
                        rights,
                        fingerprint("grant", grant.role(), grant.user()),
                        own.roles().has(grant),
                        new AccessRequest.GrantRole(grant)));
        rules = old.rules()
                .filter(rule -> !(rule.isForRole() && isDeletedRole.test(rule.principal())))
                .filter(rule -> isMissing(fingerprintOf(rule), own.has(rule)))
                .sorted(Comparator.comparing(AccessRule::allow))
                .toList();
        rules.stream()
                .gather(Gatherers.windowFixed(RULES_PER_COMMAND))
                .forEach(some -> rights.add(new Change(
                        new AccessRequest.AlterRules(List.of(), some),
                        some.stream().map(MissingEntries::fingerprintOf).toList())));
        int beforeUsers = rights.size();
        for (var user : old.users()) {
            add(
                    rights,
                    fingerprint("user", user.user()),
                    own.user(user.user()).isPresent(),
                    new AccessRequest.AlterUser(
                            user.user(), AccessRequest.Expected.NOTHING, user.credentials(), Set.of()));
        }
        users = rights.size() - beforeUsers;
        addTokens(old, own);
        addQuotas(old, own);
        var ownSettings = settingsOf(cluster);
        settings = settingsOf(backup);
        // The old cluster may still run, and the name must tell the two apart.
        settings.remove(NodeKeys.CLUSTER_NAME.name());
        settings.keySet().removeIf(RetiredKeys::contains);
        settings.keySet().removeIf(key -> !isMissing(fingerprint("setting", key), ownSettings.containsKey(key)));
    }

    /// A token is revoked when its user is deleted. A self-issued token is also revoked by a password change.
    private void addTokens(AccessImage old, AccessImage own) {
        for (var token : old.tokens()) {
            var user = own.user(token.user());
            boolean hasEnded = user.isEmpty()
                    ? isRestored(fingerprint("user", token.user()))
                    : token.selfIssued() && !user.equals(old.user(token.user()));
            add(
                    rights,
                    fingerprint("token", token.id()),
                    hasEnded || own.token(token.id()).isPresent(),
                    new AccessRequest.CreateToken(token));
        }
    }

    private void addQuotas(AccessImage old, AccessImage own) {
        for (var quota : old.quotas()) {
            add(
                    quotas,
                    fingerprint("quota", quota.entity().user(), quota.entity().clientId()),
                    own.quota(quota.entity()).isPresent(),
                    new AccessRequest.AlterQuota(quota.entity(), quota.limits(), Set.of()));
        }
        for (var quota : old.capacity().all()) {
            add(
                    quotas,
                    fingerprint("capacity", quota.subject()),
                    own.capacity().of(quota.subject()).isPresent(),
                    new AccessRequest.AlterCapacityQuota(quota.subject(), quota.limits(), Set.of(), quota.owner()));
        }
    }

    private void add(List<Change> changes, long fingerprint, boolean exists, AccessRequest request) {
        if (isMissing(fingerprint, exists)) {
            changes.add(new Change(request, List.of(fingerprint)));
        }
    }

    private boolean isMissing(long fingerprint, boolean exists) {
        if (isRestored(fingerprint)) {
            return false;
        }
        if (exists) {
            present.add(fingerprint);
        }
        return !exists;
    }

    private boolean isRestored(long fingerprint) {
        return progress.filter(known -> known.hasEntry(fingerprint)).isPresent();
    }

    private static long fingerprintOf(AccessRule rule) {
        var resource = rule.resource();
        return fingerprint(
                "rule",
                resource.type(),
                resource.name(),
                resource.prefix(),
                rule.principalType(),
                rule.principal(),
                rule.host(),
                rule.operation(),
                rule.allow());
    }

    private static long fingerprint(Object... parts) {
        return RestoredTopics.fingerprint(ByteString.copyFromUtf8(Stream.of(parts)
                .map(String::valueOf)
                .map(text -> text.length() + ":" + text)
                .collect(Collectors.joining())));
    }

    private static Map<String, String> settingsOf(MetadataImage image) {
        var settings = new TreeMap<String, String>();
        image.state().settings().stream()
                .filter(one -> one.node().isEmpty() && !one.isTemporary())
                .forEach(one -> settings.put(one.key(), one.value()));
        return settings;
    }

    /// Returns the changes in an order that never temporarily grants extra rights.
    List<Change> rights() {
        return rights;
    }

    /// Quotas are set after the topics, which may exceed them.
    List<Change> quotas() {
        return quotas;
    }

    Map<String, String> settings() {
        return settings;
    }

    List<Long> settingFingerprints() {
        return settings.keySet().stream()
                .map(key -> fingerprint("setting", key))
                .toList();
    }

    /// Returns the fingerprints of the entries that need no change, and are not recorded yet.
    List<Long> present() {
        return present;
    }

    boolean deniesCluster() {
        return rules.stream().anyMatch(rule -> !rule.allow() && rule.resource().type() == ResourceType.CLUSTER);
    }

    void count(RestoreOverview.Builder overview) {
        int all =
                rights.stream().mapToInt(change -> change.fingerprints().size()).sum()
                        + quotas.size()
                        + settings.size();
        overview.setUsers(users).setRules(rules.size()).setOtherEntries(all - users - rules.size());
    }
}
