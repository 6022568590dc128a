package io.weirlog.cli.declare;

import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.SiteRole;
import java.util.Map;
import java.util.stream.Collectors;

/// The cluster with which a declaration is compared.
///
/// @param identity tells the cluster from the other site of its pair
/// @param onlyLooks whether the caller asks only for differences, and so needs no right to change them
public record Target(
        WeirlogClient client,
        Map<String, TopicListing> topics,
        String identity,
        boolean isStandby,
        boolean onlyLooks,
        Plans plans) {
    /// @param willBeStandby whether a cluster that was never paired counts as a standby
    public static Target of(WeirlogClient client, boolean willBeStandby, boolean onlyLooks, Streams streams) {
        // The broker first catches up, or a run right after another one could see the old state.
        var newest = ListTopicsRequest.newBuilder().setNewest(true).setPageSize(1);
        client.calls().call(AdminServiceGrpc.getListTopicsMethod(), newest.build());
        var cluster = client.calls()
                .call(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
        var site = cluster.getSite();
        return new Target(
                client,
                client.admin().listTopics().stream().collect(Collectors.toMap(TopicListing::name, topic -> topic)),
                cluster.getClusterIdentity(),
                site.getRole() != SiteRole.SITE_ROLE_UNSPECIFIED
                        || (willBeStandby && site.getPair().isEmpty()),
                onlyLooks,
                new Plans(client.calls(), streams));
    }
}
