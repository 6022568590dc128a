package io.weirlog.server.grpc.admin;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.server.SiteStates;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.AlterSiteResponse;
import io.weirlog.v1.ReportSiteRequest;
import io.weirlog.v1.ReportSiteResponse;
import io.weirlog.v1.SiteRole;
import io.weirlog.v1.SiteState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

/// The calls that change the cluster's role.
record SiteCalls(TopicLookup topics, MetadataRequests requests) {
    private static final Pattern IDENTITY = Pattern.compile("\\p{XDigit}{16}");

    /// Clients see the addresses in errors.
    private static final Pattern ADDRESSES = Pattern.compile("\\p{Graph}{0,1000}");

    /// Leaves room for later promotions.
    private static final long TERM_MAX = 1L << 52;

    CompletableFuture<AlterSiteResponse> alter(AlterSiteRequest request) {
        var id = MetadataRequests.id(request.getRequestId());
        var site = valid(request.getSite());
        return requests.propose(
                request.getSavepointCount() == 0
                        ? new MetadataCommand.AlterSite(id, site, false)
                        : new MetadataCommand.AlterHistory(id, new HistoryRequest.Save(site.version(), ends(request))),
                index -> AlterSiteResponse.newBuilder().setMetadataIndex(index).build());
    }

    private static Map<TopicId, List<Long>> ends(AlterSiteRequest request) {
        var ends = new TreeMap<TopicId, List<Long>>();
        for (var topic : request.getSavepointList()) {
            var id = Uuids.uuid(topic.getTopicId())
                    .orElseThrow(() -> ProblemException.invalid("each `savepoint.topic_id` must have 16 bytes"));
            ends.put(new TopicId(id), topic.getEndOffsetsList());
        }
        return ends;
    }

    CompletableFuture<ReportSiteResponse> report(ReportSiteRequest request) {
        var id = MetadataRequests.id(request.getRequestId());
        var image = topics.image();
        LongFunction<ReportSiteResponse> answer =
                index -> ReportSiteResponse.newBuilder().setMetadataIndex(index).build();
        return image.site()
                .after(valid(request.getSite()), image.clusterIdentity())
                .map(site -> requests.propose(new MetadataCommand.AlterSite(id, site, site.isClosed()), answer))
                .orElseGet(() -> CompletableFuture.completedFuture(answer.apply(image.index())));
    }

    private static SiteImage valid(SiteState site) {
        if (site.getRole() == SiteRole.UNRECOGNIZED) {
            throw ProblemException.invalid("`site.role` is unknown to this version: " + site.getRoleValue());
        }
        if (site.getTerm() < 0 || site.getTerm() > TERM_MAX) {
            throw ProblemException.invalid(
                    "`site.term` must lie between 0 and " + TERM_MAX + ", not " + site.getTerm());
        }
        if (!IDENTITY.matcher(site.getPair()).matches()) {
            throw ProblemException.invalid("`site.pair` must be a cluster's identity, which has 16 hexadecimal digits");
        }
        if (!ADDRESSES.matcher(site.getPrimary()).matches()) {
            throw ProblemException.invalid(
                    "`site.primary` must have at most 1,000 printable characters, without spaces");
        }
        return SiteStates.image(site);
    }
}
