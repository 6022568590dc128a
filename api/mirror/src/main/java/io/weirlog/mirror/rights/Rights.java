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

import com.google.common.collect.Sets;
import io.weirlog.common.SafeText;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.WhoAmIRequest;
import io.weirlog.wire.MirrorMark;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/// Checks the rights of the mirror's logins, and compares the users, roles, rules and quotas. Its methods block.
public final class Rights {
    private static final int SENTENCES_MAX = 20;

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

    /// Returns a sentence for each of the first differences. The mirror's own logins do not count, because each of
    /// them is needed in only one cluster. A new rule that hides a part of the source from the mirror counts too,
    /// because no call would fail.
    public static List<String> differences(Site source, Site target) {
        var ownUsers = new HashSet<String>();
        for (var site : List.of(source, target)) {
            var self = site.call(AccessServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
            if (!self.getSuperUser() && !self.getUser().equals(ClientIdentity.ANONYMOUS)) {
                ownUsers.add(self.getUser());
            }
        }
        var theirs = AccessFacts.of(source, ownUsers);
        var ours = AccessFacts.of(target, ownUsers);
        var reader = new Login(source, "source");
        reader.needsToSeeAll();
        var differences = Stream.concat(
                Sets.difference(theirs, ours).stream().map(fact -> "only the source has " + fact),
                Sets.difference(ours, theirs).stream().map(fact -> "only the standby has " + fact));
        var sentences = Stream.concat(reader.missing().stream(), differences.map(SafeText::of))
                .toList();
        if (sentences.size() <= SENTENCES_MAX) {
            return sentences;
        }
        var rest = "there are " + (sentences.size() - SENTENCES_MAX + 1) + " more differences";
        return Stream.concat(sentences.stream().limit(SENTENCES_MAX - 1), Stream.of(rest))
                .toList();
    }
}
