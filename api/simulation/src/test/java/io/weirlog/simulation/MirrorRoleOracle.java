package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.AdminServiceGrpc;
import java.util.HashMap;
import java.util.Map;

/// Judges the roles and terms of both sites by Y12.
final class MirrorRoleOracle {
    private final MirrorSim sim;
    private final Map<MirrorSite, Long> terms = new HashMap<>();

    MirrorRoleOracle(MirrorSim sim) {
        this.sim = sim;
    }

    private static SiteImage record(MirrorSite site) {
        return site.cluster.sim.metadata.latest().site();
    }

    void metadataChanged(MirrorSite site) {
        var own = record(site);
        var other = record(sim.other(site));
        check(own.term() >= terms.getOrDefault(site, 0L), "Y12: the term of %s falls to %s", site, own.term());
        terms.put(site, own.term());
        boolean arePrimaries = own.role() == SiteImage.Role.PRIMARY && other.role() == SiteImage.Role.PRIMARY;
        check(
                !arePrimaries || own.pair().isEmpty() || !own.pair().equals(other.pair()) || own.term() != other.term(),
                "Y12: both sites are the primary of term %s",
                own.term());
    }

    /// Waits until a former primary has closed itself. A mirror must be able to reach both sites.
    void awaitClosed(MirrorSite former) {
        var primary = sim.other(former);
        sim.await(
                () -> "Y12: " + former + " stays " + record(former) + " beside " + record(primary),
                () -> record(former).isClosed()
                        && record(former).term() == record(primary).term());
        // A restore that was running may still open its topic.
        former.living()
                .filter(topic -> !topic.name.equals(MirrorAdmin.UNDONE))
                .forEach(topic -> check(!topic.isOpen(), "Y12: %s is open in a former primary", topic));
        var stray = SomeRequests.topicRequest(sim.newName("stray"), 1);
        check(former.call(AdminServiceGrpc.getCreateTopicMethod(), stray).isEmpty(), "Y12: %s creates a topic", former);
        sim.world.count("mirror: former primary closed itself");
    }
}
