package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.LaggingGroup;
import io.weirlog.internal.v1.StalledPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.Obstacle;
import io.weirlog.metadata.balance.ReplicaId;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The input of a diagnosis: the metadata and the reports of the nodes that were asked.
///
/// @param hasActiveController whether an active controller is known
/// @param voters empty if the active controller did not answer
/// @param answers the reports of the brokers in service, including the examined partitions
/// @param flapping how many replicas of each broker leave the in-sync sets and come back all the time
/// @param transactions the known open transactions, by producer id
/// @param nodes the reports of all nodes, as far as they were asked
/// @param fullQuotas the exhausted storage quotas, as this broker knows them
/// @param unhealed the offline replicas that `balance.auto` cannot replace
/// @param contacts how a call to each missing node has ended
public record Snapshot(
        MetadataImage image,
        boolean hasActiveController,
        Optional<Voters> voters,
        BrokerReports.Answers answers,
        Map<BrokerId, Integer> flapping,
        TroubleTimes.Known times,
        Map<Long, Transaction> transactions,
        Map<BrokerId, NodeReport> nodes,
        List<StorageQuotas.Full> fullQuotas,
        Map<ReplicaId, Obstacle> unhealed,
        Map<BrokerId, Contact> contacts) {
    /// A transaction as its coordinator describes it.
    ///
    /// @param id the transactional id; empty if the caller may not see it
    public record Transaction(Optional<String> id, Optional<Instant> begun) {}

    public Snapshot withTransactions(Map<Long, Transaction> open) {
        return new Snapshot(
                image,
                hasActiveController,
                voters,
                answers,
                flapping,
                times,
                open,
                nodes,
                fullQuotas,
                unhealed,
                contacts);
    }

    public Snapshot withNodes(Map<BrokerId, NodeReport> known) {
        return new Snapshot(
                image,
                hasActiveController,
                voters,
                answers,
                flapping,
                times,
                transactions,
                known,
                fullQuotas,
                unhealed,
                contacts);
    }

    public Snapshot withContacts(Map<BrokerId, Contact> called) {
        return new Snapshot(
                image,
                hasActiveController,
                voters,
                answers,
                flapping,
                times,
                transactions,
                nodes,
                fullQuotas,
                unhealed,
                called);
    }

    /// Returns how the call to a missing node has ended; nothing if it was not called.
    public List<Contact> contactsOf(BrokerId node) {
        return Optional.ofNullable(contacts.get(node)).stream().toList();
    }

    /// Returns the contacts of silent voters: at their ports for Raft, and at their ports for other calls.
    public List<Contact> contactsOfVoters(List<Integer> silent) {
        return voters.stream()
                .flatMap(all -> all.contacts().stream())
                .filter(raft -> silent.contains(raft.node().value()))
                .flatMap(raft -> Stream.concat(Stream.of(raft), contactsOf(raft.node()).stream()))
                .toList();
    }

    /// Returns whether the node is fenced or silent, as a broker or as a voter. The health check reports these nodes.
    public boolean isMissing(BrokerId node) {
        return image.broker(node).filter(BrokerImage::fenced).isPresent()
                || isSilent(node)
                || voters.filter(all -> all.silent().contains(node.value())).isPresent();
    }

    /// Returns the brokers that did not answer, and have not been fenced meanwhile.
    public List<BrokerId> silentInService() {
        return answers.silent().stream()
                .filter(broker ->
                        image.broker(broker).filter(BrokerImage::fenced).isEmpty())
                .toList();
    }

    /// Returns the groups that their coordinators have found stuck or far behind, the worst first.
    public Stream<LaggingGroup> laggingGroups() {
        return answers.reports().stream()
                .flatMap(report -> report.clients().getLaggingGroupsList().stream())
                .sorted(LaggingGroups.WORST_FIRST);
    }

    List<StalledPartition> stalled(String group) {
        return laggingGroups()
                .filter(one -> one.getGroupId().equals(group))
                .flatMap(one -> one.getStalledList().stream())
                .toList();
    }

    Optional<PartitionName> name(TopicPartition id) {
        return image.topic(id.topicId()).map(topic -> new PartitionName(topic.name(), id.partition()));
    }

    boolean isInService(BrokerId id) {
        return image.broker(id).filter(broker -> !broker.fenced()).isPresent();
    }

    boolean isSilent(BrokerId id) {
        return answers.silent().contains(id);
    }
}
