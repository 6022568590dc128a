package io.weirlog.server;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.Savepoint;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.v1.Problem;
import io.weirlog.wire.MirrorMark;
import java.util.Optional;
import java.util.Set;

/// Decides whether the cluster's role allows a client's request, for all protocols.
///
/// Records need no check here, because their leaders refuse them by each topic's mark. Neither does a request that may
/// repeat a successful one, such as the end of a transaction: its client must learn the true outcome.
public final class SiteCheck {
    public enum Use {
        /// Takes jobs, changes a queue, or begins transactions.
        NEW_WORK(Role.DEMOTING, Role.DEMOTED, Role.STANDBY, Role.PROMOTING),
        /// Takes jobs with a request that also settles those which a demotion waits for.
        SHARING(Role.DEMOTED, Role.STANDBY, Role.PROMOTING),
        /// Moves a group, or changes schemas. The other site may already have read these for the last time.
        PROGRESS(Role.DEMOTED);

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
        private final Set<Role> refusing;

        Use(Role... refusing) {
            this.refusing = Set.of(refusing);
        }
    }

    private SiteCheck() {}

    /// Returns whether a client asks for a rehearsal by its id. Kafka's requests have no headers.
    public static boolean rehearses(String clientId) {
        return clientId.startsWith("weirlog-rehearsal");
    }

    /// Keeps a rehearsal and production apart (Y13). A rehearsal serves nobody before it has its savepoint.
    ///
    /// @param rehearses whether the client asks for a rehearsal
    public static Optional<Problem> ofRehearsal(MetadataImage image, boolean rehearses) {
        if (!rehearses) {
            return image.isRehearsing()
                    ? Optional.of(MirrorProblems.notPrimary(image.site(), "the request is refused"))
                    : Optional.empty();
        }
        return image.topic(MirrorMark.STATE_TOPIC).filter(Savepoint::covers).isPresent()
                ? Optional.empty()
                : Optional.of(MirrorProblems.notPrimary("the client asks for a rehearsal, and this cluster has none:"
                        + " begin one in the standby with weirlog mirror promote --rehearse"));
    }

    public static Optional<Problem> refusal(MetadataImage image, Use use) {
        return use.refusing.contains(image.site().role())
                ? Optional.of(MirrorProblems.notPrimary(image.site(), "the request is refused"))
                : Optional.empty();
    }
}
