package io.weirlog.server.node;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.grpc.OpenStreams;
import java.util.Optional;

/// Tells waiting consumers and workers that the cluster's role has changed. They would otherwise wait for records and
/// jobs that now go to the other site.
///
/// | The cluster | Its open streams |
/// |---|---|
/// | begins its demotion | members of groups commit and leave. Workers stay, to settle their running jobs |
/// | stops being the primary, or begins or ends a rehearsal | all end |
final class RoleWatch implements MetadataListener {
    private final OpenStreams streams;
    private Optional<Role> last = Optional.empty();

    RoleWatch(OpenStreams streams) {
        this.streams = streams;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        var site = image.site();
        last.filter(before -> before != site.role()).ifPresent(before -> tell(before, site));
        last = Optional.of(site.role());
    }

    private void tell(Role before, SiteImage site) {
        if (before == Role.REHEARSING) {
            streams.dismiss(MirrorProblems.notPrimary("the stream ends, because the rehearsal has ended"));
            return;
        }
        var problem = MirrorProblems.notPrimary(site, "the stream ends");
        if (site.role() == Role.DEMOTING) {
            streams.releaseMembers(problem);
        } else if (site.role() == Role.REHEARSING
                || (site.isClosed() && (before == Role.PRIMARY || before == Role.DEMOTING))) {
            streams.dismiss(problem);
        }
    }
}
