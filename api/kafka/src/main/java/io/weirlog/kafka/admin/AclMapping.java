package io.weirlog.kafka.admin;

import io.weirlog.common.SafeText;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Maps access rules to Kafka's ACL bindings, and back.
public final class AclMapping {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";
    /// The principal prefix for roles. Kafka's tools pass principals of any type through.
    private static final String ROLE = "Role:";

    private static final String ANY_HOST = "*";

    private AclMapping() {}

    static AclBinding binding(AccessRule rule) {
        var resource = rule.resource();
        var isCluster = resource.type() == ResourceType.CLUSTER;
        return new AclBinding(
                new org.apache.kafka.common.resource.ResourcePattern(
                        org.apache.kafka.common.resource.ResourceType.valueOf(
                                resource.type().name()),
                        isCluster ? Resource.CLUSTER_NAME : resource.name(),
                        resource.prefix() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        (rule.isForRole() ? ROLE : USER) + rule.principal(),
                        rule.host().toString(),
                        org.apache.kafka.common.acl.AclOperation.valueOf(
                                rule.operation().name()),
                        rule.allow() ? AclPermissionType.ALLOW : AclPermissionType.DENY));
    }

    /// Converts a binding to the rule of the gRPC API. The service validates it.
    ///
    /// @throws org.apache.kafka.common.errors.ApiException if Weirlog cannot represent the binding
    public static AclRule rule(AclBinding binding) {
        var pattern = binding.pattern();
        var entry = binding.entry();
        var type = pattern.resourceType();
        var operation = entry.operation();
        // An unknown pattern type, an unknown permission and an empty host would otherwise become a literal rule, a
        // denial, and a rule for all hosts.
        if (binding.isUnknown() || entry.host().isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("the rule has an unknown element, or an empty host");
        }
        return withPrincipal(entry.principal())
                .setResourceType(
                        switch (type) {
                            case TOPIC -> AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
                            case GROUP -> AclResourceType.ACL_RESOURCE_TYPE_GROUP;
                            case CLUSTER -> AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
                            case TRANSACTIONAL_ID -> AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;
                            case DELEGATION_TOKEN, USER, ANY, UNKNOWN ->
                                throw Errors.INVALID_REQUEST.exception("there are no rules about a " + type);
                        })
                .setResource(name(type, pattern.name()))
                .setPrefix(pattern.patternType() == PatternType.PREFIXED)
                .setHost(entry.host().equals(ANY_HOST) ? "" : entry.host())
                .setOperation(
                        switch (operation) {
                            case ALL -> AclOperation.ACL_OPERATION_ALL;
                            case READ -> AclOperation.ACL_OPERATION_READ;
                            case WRITE -> AclOperation.ACL_OPERATION_WRITE;
                            case CREATE -> AclOperation.ACL_OPERATION_CREATE;
                            case DELETE -> AclOperation.ACL_OPERATION_DELETE;
                            case ALTER -> AclOperation.ACL_OPERATION_ALTER;
                            case DESCRIBE -> AclOperation.ACL_OPERATION_DESCRIBE;
                            case CLUSTER_ACTION -> AclOperation.ACL_OPERATION_CLUSTER_ACTION;
                            case DESCRIBE_CONFIGS -> AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
                            case ALTER_CONFIGS -> AclOperation.ACL_OPERATION_ALTER_CONFIGS;
                            case IDEMPOTENT_WRITE -> AclOperation.ACL_OPERATION_IDEMPOTENT_WRITE;
                            case CREATE_TOKENS, DESCRIBE_TOKENS, TWO_PHASE_COMMIT, ANY, UNKNOWN ->
                                throw Errors.INVALID_REQUEST.exception("there are no rules about " + operation);
                        })
                .setDeny(entry.permissionType() == AclPermissionType.DENY)
                .build();
    }

    private static AclRule.Builder withPrincipal(String principal) {
        if (principal.startsWith(USER)) {
            return AclRule.newBuilder().setPrincipal(principal.substring(USER.length()));
        }
        if (principal.startsWith(ROLE) && principal.length() > ROLE.length()) {
            return AclRule.newBuilder().setRole(principal.substring(ROLE.length()));
        }
        throw Errors.INVALID_REQUEST.exception(
                "a principal is " + USER + "NAME or " + ROLE + "NAME, not " + SafeText.quoted(principal));
    }

    private static String name(org.apache.kafka.common.resource.ResourceType type, String name) {
        return type == org.apache.kafka.common.resource.ResourceType.CLUSTER && name.equals(Resource.CLUSTER_NAME)
                ? ResourcePattern.CLUSTER_NAME
                : name;
    }
}
