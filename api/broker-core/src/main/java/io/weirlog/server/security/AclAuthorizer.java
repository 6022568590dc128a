package io.weirlog.server.security;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessDecisions;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.v1.Problem;
import io.weirlog.wire.MirrorMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Authorizes by the rules in the metadata. Super users need no rules.
public final class AclAuthorizer implements Authorizer {
    /// Stands in for callers without an address, so that only rules for any host match them.
    private static final InetAddress NOWHERE = new InetSocketAddress(0).getAddress();

    private final AuthMode mode;
    private final FixedRights fixed;
    private final Supplier<AccessImage> access;
    private final DenialRecorder refusals;

    /// @param mode any mode except `off`
    public AclAuthorizer(AuthMode mode, FixedRights fixed, Supplier<AccessImage> access, DenialRecorder refusals) {
        this.mode = mode;
        this.fixed = fixed;
        this.access = access;
        this.refusals = refusals;
        refusals.expect(mode);
    }

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public boolean enforces() {
        return mode == AuthMode.ON;
    }

    /// Returns the current rules. The instance changes whenever a rule or a role does.
    public AccessDecisions rules() {
        return access.get().decisions();
    }

    /// Returns the current access metadata. The instance changes whenever any part of it does.
    public AccessImage image() {
        return access.get();
    }

    @Override
    public boolean allows(ClientIdentity client, Operation operation, ResourceType type, String name) {
        return isPermitted(access.get(), client, operation, type, name)
                || observes(client, new RequiredPermission.Right(operation, type, name));
    }

    @Override
    public boolean allowsAny(ClientIdentity client, Operation operation, ResourceType type) {
        return allows(client, new RequiredPermission.Some(operation, type));
    }

    @Override
    public boolean allowsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
        return allows(client, new RequiredPermission.Every(operation, type, prefix));
    }

    @Override
    public boolean permitsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
        return permits(client, new RequiredPermission.Every(operation, type, prefix));
    }

    /// Decides like [#allows(ClientIdentity, RequiredPermission)], but records no refusal.
    boolean permits(ClientIdentity client, RequiredPermission need) {
        return mode == AuthMode.OBSERVE || permits(access.get(), client, need);
    }

    /// Returns whether the rules give the permission, even with `auth.mode=observe`. It records no refusal.
    boolean grants(ClientIdentity client, RequiredPermission need) {
        return permits(access.get(), client, need);
    }

    @Override
    public boolean allowsEither(
            ClientIdentity client, RequiredPermission.Right first, RequiredPermission.Right second) {
        return allows(client, new RequiredPermission.Either(first, second));
    }

    @Override
    public boolean sees(ClientIdentity client, ResourceType type, String name) {
        return permits(client, Operation.DESCRIBE, type, name);
    }

    @Override
    public boolean permits(ClientIdentity client, Operation operation, ResourceType type, String name) {
        return mode == AuthMode.OBSERVE || isPermitted(access.get(), client, operation, type, name);
    }

    /// Returns whether a deleted topic's rules gave the client a right. An administrator has it anyway, and the rules
    /// for every topic count as they are now. It records no refusal.
    boolean permitted(ClientIdentity client, Operation operation, List<AccessRule> former) {
        var image = access.get();
        var roles = image.roles().of(client.principalName(), client.claimedRoles());
        var users = List.of(client.principalName(), AccessRule.EVERYBODY);
        var own = former.stream()
                .filter(rule -> (rule.isForRole() ? roles : users).contains(rule.principal())
                        && rule.host().matches(host(client)));
        var general = rules(image, client).rules().stream()
                .filter(rule -> rule.resource().type() == ResourceType.TOPIC
                        && rule.resource().isEveryName());
        var rules = Stream.concat(own, general).toList();
        return permits(client, RequiredPermission.cluster(Operation.ALTER))
                || (rules.stream()
                                .anyMatch(
                                        rule -> rule.allow() && rule.operation().allows(operation))
                        && rules.stream()
                                .noneMatch(rule ->
                                        !rule.allow() && rule.operation().denies(operation)));
    }

    /// Records a refusal that names the first topic, unless the rules let the client describe one of them.
    void recordIfAllHidden(ClientIdentity client, List<String> topics) {
        var image = access.get();
        var needs = topics.stream()
                .map(topic -> RequiredPermission.topic(Operation.DESCRIBE, topic))
                .toList();
        if (!needs.isEmpty() && needs.stream().noneMatch(need -> permits(image, client, need))) {
            refusals.refused(client, needs.getFirst(), mode);
        }
    }

    /// Returns whether a topic's description, which the client is allowed to get, includes the configs.
    public boolean showsTopicConfigs(ClientIdentity client, String topic) {
        var need = RequiredPermission.topic(Operation.DESCRIBE_CONFIGS, topic);
        return permits(access.get(), client, need) || observesHidden(client, need);
    }

    /// Returns whether an answer that the client is allowed to get includes the cluster's settings.
    public boolean showsSettings(ClientIdentity client) {
        var need = RequiredPermission.cluster(Operation.DESCRIBE_CONFIGS);
        return permits(access.get(), client, need) || observesHidden(client, need);
    }

    /// Returns whether configs are shown without the right, and records that. It counts no refusal, because most
    /// clients never read the configs in their answers.
    private boolean observesHidden(ClientIdentity client, RequiredPermission.Right need) {
        if (mode != AuthMode.OBSERVE) {
            return false;
        }
        refusals.auditLog().hidden(client, need);
        return true;
    }

    @Override
    public Optional<Problem> producerRefusal(ClientIdentity client, long producerId, boolean inTransaction) {
        var need = new RequiredPermission.ProducerId(producerId, inTransaction);
        return permits(access.get(), client, need) || observes(client, need)
                ? Optional.empty()
                : Optional.of(AccessProblems.foreignProducer(producerId));
    }

    /// Producers that share a name interfere like those that share a transactional id, so the same right is required.
    @Override
    public Optional<Problem> producerNameRefusal(ClientIdentity client, String name) {
        return ProducerOwners.isRandom(name) || allows(client, Operation.WRITE, ResourceType.TRANSACTIONAL_ID, name)
                ? Optional.empty()
                : Optional.of(AccessProblems.chosenName(client, name));
    }

    public boolean allows(ClientIdentity client, RequiredPermission need) {
        return missing(client, List.of(need)).isEmpty();
    }

    /// Returns the first permission that the client lacks. All are checked against one snapshot of the rules: mixing
    /// two snapshots could allow a request that both deny, or deny one that both allow.
    public Optional<RequiredPermission> missing(ClientIdentity client, Collection<RequiredPermission> needs) {
        var image = access.get();
        return needs.stream()
                .filter(need -> !permits(image, client, need) && !observes(client, need))
                .findFirst();
    }

    /// Records a missing permission or login.
    ///
    /// @return whether the request is served anyway
    private boolean observes(ClientIdentity client, RequiredPermission need) {
        refusals.refused(client, need, mode);
        return mode == AuthMode.OBSERVE;
    }

    /// Records a failed login, and returns whether the request is served anyway.
    public boolean observes(ClientIdentity client, LoginRefused refused) {
        refusals.loginRefused(client, refused, mode);
        return mode == AuthMode.OBSERVE;
    }

    @Override
    public void loggedIn(ClientIdentity client) {
        refusals.auditLog().login(client);
    }

    @Override
    public void refused(ClientIdentity client, LoginRefused why) {
        refusals.loginRefused(client, why, AuthMode.ON);
    }

    @Override
    public void missingLogin(ClientIdentity client, AuthMode ofPort) {
        refusals.refused(client, new RequiredPermission.Identity(), ofPort);
    }

    @Override
    public void changed(ClientIdentity client, String call, Message request, Status outcome) {
        refusals.auditLog().change(client, call, request, outcome);
    }

    @Override
    public void changedRoutinely(ClientIdentity client, String call, String subject, Message request, Status outcome) {
        refusals.auditLog().routineChange(client, call, subject, request, outcome);
    }

    /// Decides without recording a refusal.
    private boolean permits(AccessImage image, ClientIdentity client, RequiredPermission need) {
        return switch (need) {
            case RequiredPermission.Right(var operation, var type, var name) ->
                isPermitted(image, client, operation, type, name);
            case RequiredPermission.Some(var operation, var type) ->
                fixed.isSuper(client) || rules(image, client).permitSome(operation, type);
            case RequiredPermission.Every(var operation, var type, var prefix) ->
                fixed.isSuper(client) || rules(image, client).permitEvery(operation, type, prefix);
            case RequiredPermission.Either(var first, var second) ->
                permits(image, client, first) || permits(image, client, second);
            case RequiredPermission.ProducerId(var id, var inTransaction) ->
                ProducerOwners.mayUse(client, id, inTransaction) || fixed.isSuper(client);
            case RequiredPermission.Identity() ->
                !(client.principal() instanceof Principal.Anonymous)
                        || rules(image, client).rules().stream().anyMatch(AccessRule::allow);
        };
    }

    private boolean isPermitted(
            AccessImage image, ClientIdentity client, Operation operation, ResourceType type, String name) {
        return switch (fixed.verdict(fixed.isSuper(client), operation, type, name)) {
            case ALLOWED -> true;
            case DENIED -> false;
            case OPEN ->
                decision(image, client, operation, type, name) instanceof AccessDecision.Allowed
                        && (!FixedRights.isMirrorState(operation, type, name)
                                || reachesMirrorState(image, client, operation));
        };
    }

    /// The state has the delayed jobs of all topics, and decides what a promotion does. So a rule for `*` reaches it
    /// only if its user may do the same with every topic, and has a right to the cluster as a mirror's logins have.
    private boolean reachesMirrorState(AccessImage image, ClientIdentity client, Operation operation) {
        boolean reads = operation == Operation.READ;
        var rules = rules(image, client);
        return (rules.permitEvery(operation, ResourceType.TOPIC, "")
                        && (reads || rules.permitEvery(Operation.ALTER_CONFIGS, ResourceType.TOPIC, ""))
                        && permits(image, client, RequiredPermission.cluster(Operation.DESCRIBE_CONFIGS)))
                || permits(image, client, RequiredPermission.cluster(Operation.ALTER))
                || (reads
                        && (isPermitted(image, client, operation, ResourceType.TOPIC, InternalTopics.DELAYED)
                                || literal(image, client, operation, MirrorMark.STATE_TOPIC)
                                        instanceof AccessDecision.Allowed));
    }

    private AccessDecision decision(
            AccessImage image, ClientIdentity client, Operation operation, ResourceType type, String name) {
        if (FixedRights.needsLiteralRule(operation, type, name)) {
            return literal(image, client, operation, name);
        }
        return image.decisions()
                .check(client.principalName(), client.claimedRoles(), host(client), operation, type, name);
    }

    private static AccessDecision literal(AccessImage image, ClientIdentity client, Operation operation, String topic) {
        var resource = ResourcePattern.literal(ResourceType.TOPIC, topic);
        return image.decisions()
                .explainLiteral(
                        client.principalName(), client.claimedRoles(), Optional.of(host(client)), operation, resource)
                .decision();
    }

    private static ClientRules rules(AccessImage image, ClientIdentity client) {
        var host = host(client);
        var ofUser = Stream.of(client.principalName(), AccessRule.EVERYBODY).map(image::rules);
        var ofRoles = image.roles().of(client.principalName(), client.claimedRoles()).stream()
                .map(image::roleRules);
        return new ClientRules(Stream.concat(ofUser, ofRoles)
                .flatMap(Collection::stream)
                .filter(rule -> rule.host().matches(host))
                .toList());
    }

    private static InetAddress host(ClientIdentity client) {
        return client.ip().orElse(NOWHERE);
    }
}
