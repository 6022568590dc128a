package io.weirlog.client;

import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ListCapacityQuotasRequest;
import io.weirlog.v1.ListQuotasRequest;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ListTokensRequest;
import io.weirlog.v1.ListUsersRequest;
import io.weirlog.v1.RevokeTokenRequest;
import io.weirlog.v1.SubjectQuota;
import io.weirlog.v1.UserSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/// Manages users, tokens, access rules and quotas. It generates tokens and hashes passwords and tokens locally, so
/// these calls send neither to a broker. Every call blocks for at most the client's request timeout and throws a
/// [WeirlogException] if it fails. A call retried after a lost response takes effect once. Thread-safe.
public final class Access {
    /// This key is no [QuotaKey], because that enum is closed.
    private static final String REQUEST_PERCENTAGE = "request_percentage";

    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Duration timeout;

    Access(UnaryCalls calls, MetadataCache metadata, Duration timeout) {
        this.calls = calls;
        this.metadata = metadata;
        this.timeout = timeout;
    }

    public Roles roles() {
        return new Roles(calls, metadata, timeout);
    }

    /// Returns the API for the logged-in user's own account.
    public SelfService self() {
        return new SelfService(calls, metadata, timeout);
    }

    /// Makes a user who logs in with a password.
    ///
    /// @param password not kept; clear it afterwards
    /// @throws WeirlogException `USER_EXISTS`, or `INVALID_CREDENTIALS` for an invalid name
    public void createUser(String name, char[] password) {
        var request = AccessRequests.createUser(name, password);
        metadata.saw(calls.call(AccessServiceGrpc.getCreateUserMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Changes a user's password, which invalidates the old one.
    ///
    /// @param password not kept; clear it afterwards
    /// @throws WeirlogException `UNKNOWN_USER`
    public void changePassword(String user, char[] password) {
        var request = AccessRequests.changePassword(user, password);
        metadata.saw(calls.call(AccessServiceGrpc.getAlterUserMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Deletes a user's password, tokens and role grants. Rules and quotas remain and apply to any user of that name.
    ///
    /// @throws WeirlogException `UNKNOWN_USER`, or `WOULD_LOCK_OUT`
    public void deleteUser(String name) {
        deleteUser(name, false);
    }

    /// Deletes a user as [#deleteUser(String)] does.
    ///
    /// @param force applies the change even if this client loses a role with the right to change rules
    /// @throws WeirlogException `UNKNOWN_USER`, or `WOULD_LOCK_OUT` without `force`
    public void deleteUser(String name, boolean force) {
        var request = DeleteUserRequest.newBuilder()
                .setName(name)
                .setForce(force)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getDeleteUserMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Lists the users who have a password.
    public List<UserListing> listUsers() {
        return users().stream().map(AccessProtos::listing).collect(Collectors.toCollection(ArrayList::new));
    }

    /// Lists when each user's password was set, for each mechanism.
    public List<PasswordListing> listPasswords() {
        return users().stream().flatMap(AccessProtos::passwords).toList();
    }

    private List<UserSummary> users() {
        var users = new ArrayList<UserSummary>();
        var request = ListUsersRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListUsersMethod(), request, timeout)) {
            users.addAll(page.getUsersList());
        }
        return users;
    }

    /// Creates a token that authenticates as the user until it expires or is revoked.
    ///
    /// @param lifetime at most 10 years
    /// @param description the token's purpose; may be empty
    public NewToken createToken(String user, Duration lifetime, String description) {
        var text = TokenTexts.random();
        var request = AccessRequests.createToken(user, text, lifetime, description);
        var answer = calls.call(AccessServiceGrpc.getCreateTokenMethod(), request, timeout);
        metadata.saw(answer.getMetadataIndex());
        return new NewToken(text, AccessProtos.listing(answer.getToken()));
    }

    /// @param id see [TokenListing#id]
    /// @throws WeirlogException `UNKNOWN_TOKEN`
    public void revokeToken(String id) {
        var request = RevokeTokenRequest.newBuilder()
                .setId(id)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getRevokeTokenMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Lists all tokens, expired ones included.
    public List<TokenListing> listTokens() {
        var tokens = new ArrayList<TokenListing>();
        var request = ListTokensRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListTokensMethod(), request, timeout)) {
            page.getTokensList().forEach(token -> tokens.add(AccessProtos.listing(token)));
        }
        return tokens;
    }

    /// Removes and adds rules atomically.
    ///
    /// @param remove the rules to remove, if they exist; both collections together may hold at most 1,000 rules
    /// @param add the rules to add, unless they exist
    /// @param force applies the change even if this client loses the right to undo it
    /// @throws WeirlogException `INVALID_RULE`, `UNKNOWN_ROLE`, or `WOULD_LOCK_OUT` without `force`
    public void alterRules(Collection<AccessRule> remove, Collection<AccessRule> add, boolean force) {
        var request = AccessRequests.alterRules(remove, add, force);
        metadata.saw(calls.call(AccessServiceGrpc.getAlterRulesMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// @param principal the user whose rules to list; [AccessRule#ANY] for the wildcard rules, or empty for all rules
    public List<AccessRule> listRules(Optional<String> principal) {
        var request = ListRulesRequest.newBuilder();
        principal.ifPresent(request::setPrincipal);
        return listRules(request);
    }

    /// @throws WeirlogException `UNKNOWN_ROLE`
    public List<AccessRule> listRoleRules(String role) {
        return listRules(ListRulesRequest.newBuilder().setRole(role));
    }

    private List<AccessRule> listRules(ListRulesRequest.Builder request) {
        var rules = new ArrayList<AccessRule>();
        for (var page : calls.pages(AccessServiceGrpc.getListRulesMethod(), request.build(), timeout)) {
            page.getRulesList().forEach(rule -> rules.add(AccessProtos.rule(rule)));
        }
        return rules;
    }

    /// Returns the rule that allows or denies an operation, and the changes needed to allow it.
    ///
    /// @param host the client's address; empty for an address that no rule names
    /// @param resource the resource name
    /// @throws WeirlogException `INVALID_RULE` if the resource is invalid or the operation does not apply to it
    public AccessExplanation explain(
            String principal, Optional<String> host, AccessOperation operation, ResourceType type, String resource) {
        return explain(principal, List.of(), host, operation, type, resource);
    }

    /// Explains an access decision for a login whose token claims roles.
    ///
    /// @param principal may be empty: then only the roles and the rules for everybody count
    /// @throws WeirlogException `UNKNOWN_ROLE`
    public AccessExplanation explain(
            String principal,
            List<String> claimedRoles,
            Optional<String> host,
            AccessOperation operation,
            ResourceType type,
            String resource) {
        var request = ExplainAccessRequest.newBuilder()
                .addAllClaimedRoles(claimedRoles)
                .setPrincipal(principal)
                .setHost(host.orElse(""))
                .setOperation(AccessProtos.operation(operation))
                .setResourceType(AccessProtos.resourceType(type))
                .setResource(resource)
                .build();
        return AccessProtos.explanation(calls.call(AccessServiceGrpc.getExplainAccessMethod(), request, timeout));
    }

    /// Changes some limits of a subject; the others stay.
    ///
    /// @param set the new limits, each above 0
    /// @param delete the limits to remove
    /// @throws WeirlogException `INVALID_QUOTA`
    public void alterQuota(QuotaSubject subject, Map<QuotaKey, Double> set, Set<QuotaKey> delete) {
        var request = AccessRequests.alterQuota(subject, set, delete);
        metadata.saw(calls.call(AccessServiceGrpc.getAlterQuotaMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Stores Kafka's quota `request_percentage`, or removes it if `percent` is empty. It limits nothing.
    ///
    /// @throws WeirlogException `INVALID_QUOTA`
    public void setRequestPercentage(QuotaSubject subject, OptionalDouble percent) {
        var request = AlterQuotaRequest.newBuilder()
                .setSubject(AccessProtos.subject(subject))
                .setRequestId(ToProto.newRequestId());
        percent.ifPresentOrElse(
                value -> request.putSetLimits(REQUEST_PERCENTAGE, value),
                () -> request.addDeleteLimits(REQUEST_PERCENTAGE));
        metadata.saw(calls.call(AccessServiceGrpc.getAlterQuotaMethod(), request.build(), timeout)
                .getMetadataIndex());
    }

    /// Returns the values of [#setRequestPercentage].
    public Map<QuotaSubject, Double> listRequestPercentages() {
        return storedQuotas().stream()
                .filter(quota -> quota.containsLimits(REQUEST_PERCENTAGE))
                .collect(Collectors.toUnmodifiableMap(
                        quota -> AccessProtos.quota(quota).subject(),
                        quota -> quota.getLimitsOrThrow(REQUEST_PERCENTAGE)));
    }

    /// A subject that has only a [request percentage][#setRequestPercentage] is listed without limits.
    public List<Quota> listQuotas() {
        return storedQuotas().stream().map(AccessProtos::quota).collect(Collectors.toCollection(ArrayList::new));
    }

    private List<SubjectQuota> storedQuotas() {
        var quotas = new ArrayList<SubjectQuota>();
        var request = ListQuotasRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListQuotasMethod(), request, timeout)) {
            quotas.addAll(page.getQuotasList());
        }
        return quotas;
    }

    /// Changes some limits on a user's connections, or on the topics and subjects with a prefix; the others stay.
    ///
    /// @param set the new limits, each above 0
    /// @param delete the limits to remove
    /// @param owner the user who owns the quota, only for topics; empty to keep the current owner
    /// @throws WeirlogException `INVALID_QUOTA`
    public void alterCapacityQuota(
            CapacitySubject subject, Map<CapacityKey, Long> set, Set<CapacityKey> delete, Optional<String> owner) {
        var request = AccessRequests.alterCapacityQuota(subject, set, delete, owner);
        metadata.saw(calls.call(AccessServiceGrpc.getAlterCapacityQuotaMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Lists the capacity quotas with their usage.
    public List<CapacityQuota> listCapacityQuotas() {
        var quotas = new ArrayList<CapacityQuota>();
        var request = ListCapacityQuotasRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListCapacityQuotasMethod(), request, timeout)) {
            page.getQuotasList().forEach(quota -> CapacityProtos.quota(quota).ifPresent(quotas::add));
        }
        return quotas;
    }
}
