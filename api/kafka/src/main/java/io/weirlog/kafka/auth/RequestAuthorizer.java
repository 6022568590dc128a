package io.weirlog.kafka.auth;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.TopicPatterns;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/// Who asks, and what it may do.
///
/// @param version of the API that it speaks
public record RequestAuthorizer(Authorizer guard, ClientIdentity client, short version) {
    public boolean may(Operation operation, ResourceType type, String name) {
        return guard.allows(client, operation, type, name);
    }

    /// The error for one of several things in a request; none if it may be done.
    public Errors refusal(Operation operation, ResourceType type, String name) {
        return may(operation, type, name) ? Errors.NONE : error(type);
    }

    /// Refuses the whole request if it may not be done.
    public void demand(Operation operation, ResourceType type, String name) {
        if (!may(operation, type, name)) {
            throw error(type).exception();
        }
    }

    public void demand(Operation operation) {
        demand(operation, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }

    /// Refuses a subscription to topics that it may not see, of which some may not exist yet.
    public void demandAllOf(String pattern) {
        if (!guard.allowsEvery(client, Operation.DESCRIBE, ResourceType.TOPIC, TopicPatterns.prefix(pattern))) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "a pattern needs DESCRIBE on all topics that begin as it does: by a rule for that prefix");
        }
    }

    /// The same as [#may], where a no is no refusal.
    public boolean permits(Operation operation, ResourceType type, String name) {
        return guard.permits(client, operation, type, name);
    }

    public boolean sees(ResourceType type, String name) {
        return guard.sees(client, type, name);
    }

    public boolean seesCluster() {
        return sees(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }

    /// Whether there may be a topic that it writes to (KIP-679).
    public boolean writesSomewhere() {
        return guard.allowsAny(client, Operation.WRITE, ResourceType.TOPIC);
    }

    /// Topics are created by who may create this one, or any.
    public boolean mayCreate(String topic) {
        return permits(Operation.CREATE, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)
                || may(Operation.CREATE, ResourceType.TOPIC, topic);
    }

    static Errors error(ResourceType type) {
        return switch (type) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        };
    }

    /// What may be done with a thing, as answers tell it: a bit for each operation (KIP-430).
    public int operations(ResourceType type, String name) {
        var bits = 0;
        for (var operation : type.operations()) {
            if (operation != Operation.ALL && permits(operation, type, name)) {
                bits |= 1 << AclOperation.valueOf(operation.name()).code();
            }
        }
        return bits;
    }

    public int clusterOperations() {
        return operations(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }
}
