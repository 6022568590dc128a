package io.weirlog.server;

import io.grpc.Context;
import io.grpc.Metadata;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.v1.SiteRole;
import io.weirlog.v1.SiteState;

/// Translates between the metadata's role and the contract's.
public final class SiteStates {
    /// Marks the calls of `weirlog mirror`, which no role refuses. It counts only with the right to write the state.
    public static final Metadata.Key<String> MIRROR_HEADER =
            Metadata.Key.of("weirlog-mirror", Metadata.ASCII_STRING_MARSHALLER);

    /// Has the value `true` in each call of a client that asks for a rehearsal.
    public static final Metadata.Key<String> REHEARSAL_HEADER =
            Metadata.Key.of("weirlog-rehearsal", Metadata.ASCII_STRING_MARSHALLER);

    /// Whether the current unary call asks for a rehearsal, as the calls on its behalf must too.
    public static final Context.Key<Boolean> REHEARSES = Context.keyWithDefault("weirlog-rehearses", false);

    private SiteStates() {}

    public static SiteState of(SiteImage site) {
        return SiteState.newBuilder()
                .setRole(
                        site.role() == Role.PRIMARY
                                ? SiteRole.SITE_ROLE_UNSPECIFIED
                                : SiteRole.valueOf("SITE_ROLE_" + site.role()))
                .setTerm(site.term())
                .setPair(site.pair())
                .setPrimary(site.primary())
                .setVersion(site.version())
                .build();
    }

    /// @throws IllegalArgumentException if this version does not know the role
    public static SiteImage image(SiteState site) {
        var role = switch (site.getRole()) {
            case SITE_ROLE_UNSPECIFIED -> Role.PRIMARY;
            case SITE_ROLE_DEMOTING -> Role.DEMOTING;
            case SITE_ROLE_DEMOTED -> Role.DEMOTED;
            case SITE_ROLE_STANDBY -> Role.STANDBY;
            case SITE_ROLE_PROMOTING -> Role.PROMOTING;
            case SITE_ROLE_REHEARSING -> Role.REHEARSING;
            case UNRECOGNIZED ->
                throw new IllegalArgumentException("the role " + site.getRoleValue() + " is one of a newer version");
        };
        return new SiteImage(role, site.getTerm(), site.getPair(), site.getPrimary(), site.getVersion());
    }
}
