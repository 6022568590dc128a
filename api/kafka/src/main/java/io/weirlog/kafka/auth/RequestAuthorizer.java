package io.weirlog.kafka.auth;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.RequiredPermission;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Checks the permissions of one request's client, and reports denials as Kafka's errors.
public record RequestAuthorizer(Authorizer authorizer, ClientIdentity client) {
    public boolean isOn() {
        return authorizer.isOn();
    }

    /// A denial is counted and audited.
    public boolean may(Operation operation, ResourceType type, String name) {
        return authorizer.allows(client, operation, type, name);
    }

    /// Returns the error for one item of a request; `NONE` if the operation is allowed.
    public Errors errorFor(Operation operation, ResourceType type, String name) {
        return may(operation, type, name) ? Errors.NONE : error(type);
    }

    /// As [#errorFor], for a resource that has configs. All but topics and groups count as the cluster.
    public Errors errorForConfigs(Operation operation, byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> errorFor(operation, ResourceType.TOPIC, name);
            case GROUP -> errorFor(operation, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN ->
                errorFor(operation, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
        };
    }

    /// Fails the whole request if the operation is denied.
    public void require(Operation operation, ResourceType type, String name) {
        if (!may(operation, type, name)) {
            throw error(type).exception();
        }
    }

    /// Whether the client may describe all topics with this prefix, future ones included. Nothing is audited.
    public boolean seesAllTopics(String prefix) {
        return authorizer.permitsEvery(client, Operation.DESCRIBE, ResourceType.TOPIC, prefix);
    }

    /// As [#may], but a negative result is no denial, and is not audited.
    public boolean permits(Operation operation, ResourceType type, String name) {
        return authorizer.permits(client, operation, type, name);
    }

    public boolean sees(ResourceType type, String name) {
        return authorizer.sees(client, type, name);
    }

    public boolean seesCluster() {
        return sees(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }

    /// Fails the request unless the client may write to some topic (KIP-679), or has `IDEMPOTENT_WRITE`.
    public void requireIdempotentWrite() {
        if (!authorizer.allowsAny(client, Operation.WRITE, ResourceType.TOPIC)) {
            require(Operation.IDEMPOTENT_WRITE, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
        }
    }

    /// Fails the request unless the client may let a queue hold the topic, which it may if it can alter or create it.
    public void requireHold(String topic) {
        if (!permits(Operation.CREATE, ResourceType.TOPIC, topic)
                && !permits(Operation.CREATE, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)
                && !may(Operation.ALTER_CONFIGS, ResourceType.TOPIC, topic)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "the group is a queue that holds its topics, so adding one needs ALTER_CONFIGS or CREATE on it");
        }
    }

    /// `CREATE` on the cluster allows all topics.
    public boolean mayCreate(String topic) {
        return authorizer.allowsEither(
                client,
                RequiredPermission.topic(Operation.CREATE, topic),
                RequiredPermission.cluster(Operation.CREATE));
    }

    private static Errors error(ResourceType type) {
        return switch (type) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        };
    }

    /// Returns the authorized operations on a resource, one bit for each (KIP-430).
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
