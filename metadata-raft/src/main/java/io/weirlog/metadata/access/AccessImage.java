package io.weirlog.metadata.access;

import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/// The immutable users, tokens, roles, rules and quotas at one index of the metadata log. Unchanged parts remain the
/// same objects, so caches can detect changes by identity.
public final class AccessImage {
    public static final AccessImage EMPTY = new AccessImage(
            TreePMap.empty(),
            TreePMap.empty(),
            RuleTable.EMPTY,
            TreePMap.empty(),
            CapacityQuotas.EMPTY,
            Sharing.NONE,
            0);

    private final TreePMap<String, UserCredentials> users;
    private final TreePMap<String, AccessToken> tokens;
    private final RuleTable rules;
    private final TreePMap<QuotaEntity, Quota> quotas;
    private final CapacityQuotas capacity;
    private final Sharing sharing;
    private final long heapBytes;

    private AccessImage(
            TreePMap<String, UserCredentials> users,
            TreePMap<String, AccessToken> tokens,
            RuleTable rules,
            TreePMap<QuotaEntity, Quota> quotas,
            CapacityQuotas capacity,
            Sharing sharing,
            long heapBytes) {
        this.heapBytes = heapBytes;
        this.users = users;
        this.tokens = tokens;
        this.rules = rules;
        this.quotas = quotas;
        this.capacity = capacity;
        this.sharing = sharing;
    }

    /// Returns the users that have a password, ordered by name.
    public Collection<UserCredentials> users() {
        return users.values();
    }

    public Optional<UserCredentials> user(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /// Returns all tokens, including expired ones, ordered by id.
    public Collection<AccessToken> tokens() {
        return tokens.values();
    }

    /// Returns one user's tokens, ordered by id. Scans all tokens.
    public Stream<AccessToken> tokens(String user) {
        return tokens().stream().filter(token -> token.user().equals(user));
    }

    /// @param id see [AccessToken#idOf]
    public Optional<AccessToken> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    /// Returns all rules, ordered by principal, resource and operation.
    public Stream<AccessRule> rules() {
        return rules.all();
    }

    /// Returns one user's rules in sorted order, without those of its roles or of [AccessRule#EVERYBODY].
    public Collection<AccessRule> rules(String principal) {
        return rules.of(PrincipalType.USER, principal);
    }

    /// Returns the role's rules in sorted order.
    public Collection<AccessRule> roleRules(String role) {
        return rules.of(PrincipalType.ROLE, role);
    }

    public Roles roles() {
        return rules.roles();
    }

    public int ruleCount() {
        return rules.count();
    }

    public boolean has(AccessRule rule) {
        return rules.of(rule.principalType(), rule.principal()).contains(rule);
    }

    /// Returns the authorizer for these rules and roles. It is cached until they change.
    public AccessDecisions decisions() {
        return rules.decisions();
    }

    /// Returns the quotas, sorted by entity.
    public Collection<Quota> quotas() {
        return quotas.values();
    }

    public Optional<Quota> quota(QuotaEntity entity) {
        return Optional.ofNullable(quotas.get(entity));
    }

    public CapacityQuotas capacity() {
        return capacity;
    }

    public Sharing sharing() {
        return sharing;
    }

    /// Returns all entries, with each role before its grants and rules.
    public Stream<AccessEntry> entries() {
        return Stream.<Stream<? extends AccessEntry>>of(
                        users().stream(),
                        tokens().stream(),
                        roles().names().stream().map(AccessEntry.Role::new),
                        roles().grants(),
                        rules(),
                        quotas().stream(),
                        capacity.all().stream())
                .flatMap(some -> some);
    }

    /// Returns the estimate of [AccessSize].
    public long heapBytes() {
        return heapBytes;
    }

    private AccessImage with(RuleTable changed, long bytes) {
        return new AccessImage(users, tokens, changed, quotas, capacity, sharing, bytes);
    }

    public AccessImage evolve(AccessEvent event) {
        long bytes = heapBytes + AccessSize.growth(this, event);
        return switch (event) {
            case AccessEvent.UserChanged(var user) ->
                new AccessImage(users.plus(user.user(), user), tokens, rules, quotas, capacity, sharing, bytes);
            case AccessEvent.UserDeleted(var user) ->
                new AccessImage(
                        users.minus(user),
                        tokens,
                        rules.with(roles().withoutUser(user)),
                        quotas,
                        capacity,
                        sharing,
                        bytes);
            case AccessEvent.TokenCreated(var token) ->
                new AccessImage(users, tokens.plus(token.id(), token), rules, quotas, capacity, sharing, bytes);
            case AccessEvent.TokenRevoked(var id) ->
                new AccessImage(users, tokens.minus(id), rules, quotas, capacity, sharing, bytes);
            case AccessEvent.RulesChanged(var removed, var added) ->
                new AccessImage(users, tokens, rules.minus(removed).plus(added), quotas, capacity, sharing, bytes);
            case AccessEvent.RoleCreated(var role) -> with(rules.with(roles().created(role)), bytes);
            case AccessEvent.RoleDeleted(var role) -> with(rules.withoutRole(role), bytes);
            case AccessEvent.RoleGranted(var grant) -> with(rules.with(roles().granted(grant)), bytes);
            case AccessEvent.RoleRevoked(var grant) -> with(rules.with(roles().revoked(grant)), bytes);
            case AccessEvent.QuotaChanged(var quota) ->
                new AccessImage(users, tokens, rules, quotas.plus(quota.entity(), quota), capacity, sharing, bytes);
            case AccessEvent.QuotaDeleted(var entity) ->
                new AccessImage(users, tokens, rules, quotas.minus(entity), capacity, sharing, bytes);
            case AccessEvent.CapacityQuotaChanged(var quota) ->
                new AccessImage(users, tokens, rules, quotas, capacity.plus(quota), sharing, bytes);
            case AccessEvent.CapacityQuotaDeleted(var subject) ->
                new AccessImage(users, tokens, rules, quotas, capacity.minus(subject), sharing, bytes);
            case AccessEvent.SharingChanged changed ->
                new AccessImage(users, tokens, rules, quotas, capacity, sharing.evolve(changed), bytes);
        };
    }
}
