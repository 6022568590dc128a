package io.weirlog.kafka;

import io.weirlog.kafka.admin.AlterClientQuotasHandler;
import io.weirlog.kafka.admin.AlterConfigsHandler;
import io.weirlog.kafka.admin.AlterPartitionReassignmentsHandler;
import io.weirlog.kafka.admin.AlterReplicaLogDirsHandler;
import io.weirlog.kafka.admin.AlterUserScramCredentialsHandler;
import io.weirlog.kafka.admin.CreateAclsHandler;
import io.weirlog.kafka.admin.CreatePartitionsHandler;
import io.weirlog.kafka.admin.CreateTopicsHandler;
import io.weirlog.kafka.admin.DeleteAclsHandler;
import io.weirlog.kafka.admin.DeleteRecordsHandler;
import io.weirlog.kafka.admin.DeleteTopicsHandler;
import io.weirlog.kafka.admin.DescribeAclsHandler;
import io.weirlog.kafka.admin.DescribeClientQuotasHandler;
import io.weirlog.kafka.admin.DescribeClusterHandler;
import io.weirlog.kafka.admin.DescribeConfigsHandler;
import io.weirlog.kafka.admin.DescribeLogDirsHandler;
import io.weirlog.kafka.admin.DescribeQuorumHandler;
import io.weirlog.kafka.admin.DescribeTopicPartitionsHandler;
import io.weirlog.kafka.admin.DescribeUserScramCredentialsHandler;
import io.weirlog.kafka.admin.ElectLeadersHandler;
import io.weirlog.kafka.admin.IncrementalAlterConfigsHandler;
import io.weirlog.kafka.admin.ListConfigResourcesHandler;
import io.weirlog.kafka.admin.ListPartitionReassignmentsHandler;
import io.weirlog.kafka.admin.MetadataHandler;
import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.group.ConsumerGroupDescribeHandler;
import io.weirlog.kafka.group.ConsumerGroupHeartbeatHandler;
import io.weirlog.kafka.group.ConsumerMembers;
import io.weirlog.kafka.group.DeleteGroupsHandler;
import io.weirlog.kafka.group.DescribeGroupsHandler;
import io.weirlog.kafka.group.FindCoordinatorHandler;
import io.weirlog.kafka.group.HeartbeatHandler;
import io.weirlog.kafka.group.JoinGroupHandler;
import io.weirlog.kafka.group.LeaveGroupHandler;
import io.weirlog.kafka.group.ListGroupsHandler;
import io.weirlog.kafka.group.MemberConnections;
import io.weirlog.kafka.group.OffsetCommitHandler;
import io.weirlog.kafka.group.OffsetDeleteHandler;
import io.weirlog.kafka.group.OffsetFetchHandler;
import io.weirlog.kafka.group.SyncGroupHandler;
import io.weirlog.kafka.network.HandlerRegistry;
import io.weirlog.kafka.network.SaslAuthenticateHandler;
import io.weirlog.kafka.network.SaslHandshakeHandler;
import io.weirlog.kafka.records.FetchHandler;
import io.weirlog.kafka.records.FetchSessions;
import io.weirlog.kafka.records.ListOffsetsHandler;
import io.weirlog.kafka.records.NamedPositions;
import io.weirlog.kafka.records.OffsetForLeaderEpochHandler;
import io.weirlog.kafka.records.ProduceHandler;
import io.weirlog.kafka.share.AlterShareGroupOffsetsHandler;
import io.weirlog.kafka.share.DeleteShareGroupOffsetsHandler;
import io.weirlog.kafka.share.DescribeShareGroupOffsetsHandler;
import io.weirlog.kafka.share.GroupConfigs;
import io.weirlog.kafka.share.ShareAcknowledgeHandler;
import io.weirlog.kafka.share.ShareFetchHandler;
import io.weirlog.kafka.share.ShareGroupDescribeHandler;
import io.weirlog.kafka.share.ShareGroupHeartbeatHandler;
import io.weirlog.kafka.share.ShareGroups;
import io.weirlog.kafka.transaction.AddOffsetsToTxnHandler;
import io.weirlog.kafka.transaction.AddPartitionsToTxnHandler;
import io.weirlog.kafka.transaction.DescribeProducersHandler;
import io.weirlog.kafka.transaction.DescribeTransactionsHandler;
import io.weirlog.kafka.transaction.EndTxnHandler;
import io.weirlog.kafka.transaction.InitProducerIdHandler;
import io.weirlog.kafka.transaction.ListTransactionsHandler;
import io.weirlog.kafka.transaction.TxnOffsetCommitHandler;
import io.weirlog.kafka.transaction.WriteTxnMarkersHandler;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.security.Authorizer;
import java.util.List;

/// Lists the APIs that the port serves. The ApiVersions response and the table in
/// `docs/reference/kafka-differences.md` follow from it.
final class ServedApis {
    private ServedApis() {}

    static HandlerRegistry of(
            ServedBroker broker,
            Authorizer authorizer,
            ShareGroups shares,
            FetchSessions sessions,
            ConsumerMembers consumers) {
        var groupConfigs = new GroupConfigs(shares);
        var connections = MemberConnections.of(broker);
        var positions = new NamedPositions();
        List<ApiHandler<?, ?>> handlers = List.of(
                new SaslHandshakeHandler(),
                new SaslAuthenticateHandler(),
                new ProduceHandler(broker),
                new FetchHandler(broker, sessions, positions),
                new ListOffsetsHandler(broker, positions),
                new OffsetForLeaderEpochHandler(broker),
                new FindCoordinatorHandler(broker),
                new JoinGroupHandler(broker, shares.consumers(), connections),
                new SyncGroupHandler(broker),
                new HeartbeatHandler(broker, connections),
                new LeaveGroupHandler(broker),
                new ConsumerGroupHeartbeatHandler(broker, consumers, shares.consumers(), connections),
                new OffsetCommitHandler(broker, consumers, shares.consumers()),
                new OffsetFetchHandler(broker),
                new OffsetDeleteHandler(broker),
                new ListGroupsHandler(broker, shares),
                new DescribeGroupsHandler(broker),
                new ConsumerGroupDescribeHandler(broker),
                new DeleteGroupsHandler(broker, shares),
                new ShareGroupHeartbeatHandler(broker, shares),
                new ShareGroupDescribeHandler(broker, shares),
                new ShareFetchHandler(broker, shares),
                new ShareAcknowledgeHandler(broker, shares),
                new DescribeShareGroupOffsetsHandler(broker, shares),
                new AlterShareGroupOffsetsHandler(broker, shares),
                new DeleteShareGroupOffsetsHandler(broker, shares),
                new InitProducerIdHandler(broker),
                new AddPartitionsToTxnHandler(broker),
                new AddOffsetsToTxnHandler(broker),
                new TxnOffsetCommitHandler(broker, shares.consumers()),
                new EndTxnHandler(broker),
                new WriteTxnMarkersHandler(broker),
                new ListTransactionsHandler(broker),
                new DescribeTransactionsHandler(broker),
                new DescribeProducersHandler(broker),
                new MetadataHandler(broker),
                new DescribeClusterHandler(broker),
                new DescribeQuorumHandler(broker),
                new AlterReplicaLogDirsHandler(broker),
                new DescribeLogDirsHandler(broker),
                new DescribeTopicPartitionsHandler(broker),
                new CreateTopicsHandler(broker),
                new DeleteTopicsHandler(broker),
                new CreatePartitionsHandler(broker),
                new DeleteRecordsHandler(broker),
                new ListConfigResourcesHandler(broker, groupConfigs),
                new DescribeConfigsHandler(broker, groupConfigs),
                new AlterConfigsHandler(broker, groupConfigs),
                new IncrementalAlterConfigsHandler(broker, groupConfigs),
                new ElectLeadersHandler(broker),
                new AlterPartitionReassignmentsHandler(broker),
                new ListPartitionReassignmentsHandler(broker),
                new DescribeAclsHandler(broker),
                new CreateAclsHandler(broker),
                new DeleteAclsHandler(broker),
                new DescribeUserScramCredentialsHandler(broker),
                new AlterUserScramCredentialsHandler(broker),
                new DescribeClientQuotasHandler(broker),
                new AlterClientQuotasHandler(broker));
        return new HandlerRegistry(
                handlers,
                new HandlerRegistry.Identity(
                        broker.facts().clusterId(), broker.facts().nodeId().value()),
                broker.topics()::image,
                authorizer,
                broker.config().network().auth().mode());
    }
}
