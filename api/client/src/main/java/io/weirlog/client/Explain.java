package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.UserSubject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Diagnoses problems, giving the symptom, start time, cause and remedy of each. Every call blocks for at most the
/// client's request timeout and throws a [WeirlogException] if it fails.
/// Thread-safe.
public final class Explain {
    private final UnaryCalls calls;
    private final Duration timeout;

    Explain(UnaryCalls calls, Duration timeout) {
        this.calls = calls;
        this.timeout = timeout;
    }

    /// Explains each of the cluster problems that [Admin#checkHealth] counts.
    public Explanation cluster() {
        return ask(ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance()));
    }

    /// Explains why partitions of a topic have no leader, or too few replicas.
    ///
    /// @throws WeirlogException `UNKNOWN_TOPIC`
    public Explanation topic(String topic) {
        return ask(ExplainRequest.newBuilder().setTopic(topic));
    }

    /// @throws WeirlogException `UNKNOWN_TOPIC`, `UNKNOWN_PARTITION`
    public Explanation partition(PartitionRef partition) {
        return ask(ExplainRequest.newBuilder().setPartition(subject(partition)));
    }

    /// Explains why appends to a partition are refused or slow.
    ///
    /// @throws WeirlogException `UNKNOWN_TOPIC`, `UNKNOWN_PARTITION`
    public Explanation append(PartitionRef partition) {
        return ask(ExplainRequest.newBuilder().setAppend(subject(partition)));
    }

    private static PartitionSubject subject(PartitionRef partition) {
        return PartitionSubject.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }

    /// Explains why a group is stalled or lagging.
    ///
    /// @throws WeirlogException `UNKNOWN_GROUP`
    public Explanation group(String group) {
        return ask(ExplainRequest.newBuilder().setGroupId(group));
    }

    /// Explains why jobs of a queue wait, fail or are lost.
    ///
    /// @throws WeirlogException `UNKNOWN_QUEUE`
    public Explanation queue(String queue) {
        return ask(ExplainRequest.newBuilder().setQueue(queue));
    }

    /// Explains what is wrong with a broker, and why it should not be stopped.
    ///
    /// @throws WeirlogException `UNKNOWN_BROKER`
    public Explanation broker(BrokerId broker) {
        return ask(ExplainRequest.newBuilder().setBrokerId(broker.value()));
    }

    /// Explains what a transaction waits for, or why it was aborted.
    ///
    /// @throws WeirlogException `UNKNOWN_TRANSACTIONAL_ID`
    public Explanation transaction(String transactionalId) {
        return ask(ExplainRequest.newBuilder().setTransactionalId(transactionalId));
    }

    /// Explains how a user logs in, and any problems with the login.
    public Explanation user(String principal) {
        return ask(ExplainRequest.newBuilder().setUser(UserSubject.newBuilder().setPrincipal(principal)));
    }

    /// Explains why a user is denied an operation.
    ///
    /// @param host the client's address; empty for an address that no rule names
    /// @param resource the resource name
    /// @throws WeirlogException `INVALID_REQUEST` if the resource is invalid or the operation does not apply to it
    public Explanation user(
            String principal, Optional<String> host, AccessOperation operation, ResourceType type, String resource) {
        return user(principal, List.of(), host, operation, type, resource);
    }

    /// Explains denied access for a login whose token claims roles.
    ///
    /// @throws WeirlogException `UNKNOWN_ROLE`
    public Explanation user(
            String principal,
            List<String> claimedRoles,
            Optional<String> host,
            AccessOperation operation,
            ResourceType type,
            String resource) {
        return ask(ExplainRequest.newBuilder()
                .setUser(UserSubject.newBuilder()
                        .addAllClaimedRoles(claimedRoles)
                        .setPrincipal(principal)
                        .setHost(host.orElse(""))
                        .setOperation(AccessProtos.operation(operation))
                        .setResourceType(AccessProtos.resourceType(type))
                        .setResource(resource)));
    }

    private Explanation ask(ExplainRequest.Builder request) {
        var answer = calls.call(ExplainServiceGrpc.getExplainMethod(), request.build(), timeout);
        return new Explanation(
                answer.getSummary(),
                answer.getFindingsList().stream().map(Explain::finding).toList(),
                answer.getLeftOut());
    }

    private static Finding finding(io.weirlog.v1.Finding finding) {
        return new Finding(
                finding.getKind().name().replaceFirst("^FINDING_KIND_", ""),
                finding.getWhat(),
                finding.hasSince() ? Optional.of(FromProto.instant(finding.getSince())) : Optional.empty(),
                finding.getSinceEarlier(),
                finding.getCause(),
                finding.getRemedy(),
                finding.getCommandsList(),
                finding.getAboutMap(),
                finding.getSeverity().name().replaceFirst("^FINDING_SEVERITY_", ""),
                finding.hasCausedBy() ? OptionalInt.of(finding.getCausedBy()) : OptionalInt.empty(),
                finding.getCommandWarningsMap());
    }
}
