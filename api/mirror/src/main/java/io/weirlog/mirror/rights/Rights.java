package io.weirlog.mirror.rights;

import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER_CONFIGS;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_CREATE;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DELETE;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

import io.weirlog.mirror.site.Site;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ListenerNames;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.wire.MirrorMark;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Checks the rights of the mirror's logins. Its methods block.
public final class Rights {
    private Rights() {}

    /// Returns a sentence for each right that `run` lacks in either cluster. It changes nothing.
    ///
    /// @param topics the topics to copy
    public static List<String> missing(Site source, Site target, Collection<String> topics) {
        var reader = new Login(source, "source");
        var writer = new Login(target, "target");
        var all = Stream.concat(Stream.of(Login.EVERY_NAME, MirrorMark.STATE_TOPIC), topics.stream())
                .toList();
        var every = List.of(Login.EVERY_NAME);
        reader.needs(ACL_RESOURCE_TYPE_TOPIC, all, ACL_OPERATION_READ);
        reader.needs(ACL_RESOURCE_TYPE_TOPIC, List.of(InternalTopics.DELAYED), ACL_OPERATION_READ);
        writer.needs(
                ACL_RESOURCE_TYPE_TOPIC,
                all,
                ACL_OPERATION_CREATE,
                ACL_OPERATION_ALTER,
                ACL_OPERATION_ALTER_CONFIGS,
                ACL_OPERATION_WRITE,
                ACL_OPERATION_READ,
                ACL_OPERATION_DELETE);
        writer.needs(ACL_RESOURCE_TYPE_GROUP, every, ACL_OPERATION_READ, ACL_OPERATION_DELETE);
        if (hasRegistry(source)) {
            writer.needsOnCluster(ACL_OPERATION_ALTER, ACL_OPERATION_ALTER_CONFIGS);
        }
        for (var login : List.of(reader, writer)) {
            login.needsOnCluster(ACL_OPERATION_DESCRIBE, ACL_OPERATION_DESCRIBE_CONFIGS);
            login.needsToSeeAll();
        }
        return Stream.concat(reader.missing().stream(), writer.missing().stream())
                .toList();
    }

    /// Returns a sentence for each right that `demote` or `promote` lacks. Hidden topics and queues would cause no
    /// error, so the command would leave them out and report success.
    public static List<String> missingToChangeRole(Site site) {
        var login = new Login(site, "cluster");
        login.needs(
                ACL_RESOURCE_TYPE_TOPIC,
                List.of(Login.EVERY_NAME, MirrorMark.STATE_TOPIC),
                ACL_OPERATION_CREATE,
                ACL_OPERATION_ALTER_CONFIGS,
                ACL_OPERATION_WRITE,
                ACL_OPERATION_READ);
        login.needs(
                ACL_RESOURCE_TYPE_GROUP,
                List.of(Login.EVERY_NAME),
                ACL_OPERATION_READ,
                ACL_OPERATION_ALTER_CONFIGS,
                ACL_OPERATION_DELETE);
        login.needsOnCluster(ACL_OPERATION_DESCRIBE, ACL_OPERATION_ALTER, ACL_OPERATION_ALTER_CONFIGS);
        login.needsToSeeAll();
        // A demotion asks no broker if it does not see this topic.
        login.needs(ACL_RESOURCE_TYPE_TOPIC, List.of(Login.EVERY_NAME, InternalTopics.DELAYED), ACL_OPERATION_DESCRIBE);
        return login.missing();
    }

    private static boolean hasRegistry(Site site) {
        var request = DescribeClusterRequest.newBuilder().setWithVersions(true);
        return site.call(ClusterServiceGrpc.getDescribeClusterMethod(), request.build()).getBrokersList().stream()
                .flatMap(broker -> broker.getListenersList().stream())
                .anyMatch(listener -> listener.getName().equals(ListenerNames.SCHEMAS));
    }
}
