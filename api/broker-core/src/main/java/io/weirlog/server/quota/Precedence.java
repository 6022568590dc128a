package io.weirlog.server.quota;

import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaEntity.Name;
import java.util.Optional;

/// The kinds of quotas in lookup order; the first that exists applies. Order and sharing follow Kafka (KIP-55): if a
/// quota has both parts, named or default, each pair of user and client id gets its own account.
enum Precedence {
    USER_AND_CLIENT_ID(Part.NAMED, Part.NAMED),
    USER_AND_EACH_CLIENT_ID(Part.NAMED, Part.DEFAULT),
    USER(Part.NAMED, Part.ABSENT),
    EACH_USER_AND_CLIENT_ID(Part.DEFAULT, Part.NAMED),
    EACH_USER_AND_EACH_CLIENT_ID(Part.DEFAULT, Part.DEFAULT),
    EACH_USER(Part.DEFAULT, Part.ABSENT),
    CLIENT_ID(Part.ABSENT, Part.NAMED),
    EACH_CLIENT_ID(Part.ABSENT, Part.DEFAULT);

    private final Part user;
    private final Part clientId;

    private enum Part {
        NAMED,
        DEFAULT,
        ABSENT;

        static Part of(Optional<Name> name) {
            return name.map(given -> switch (given) {
                        case Name.Named _ -> NAMED;
                        case Name.Default() -> DEFAULT;
                    })
                    .orElse(ABSENT);
        }

        Optional<Name> name(String own) {
            return switch (this) {
                case NAMED -> Optional.of(new Name.Named(own));
                case DEFAULT -> Optional.of(new Name.Default());
                case ABSENT -> Optional.empty();
            };
        }

        Optional<Name> counted(String own) {
            return this == ABSENT ? Optional.empty() : Optional.of(new Name.Named(own));
        }
    }

    Precedence(Part user, Part clientId) {
        this.user = user;
        this.clientId = clientId;
    }

    static Precedence of(QuotaEntity entity) {
        var user = Part.of(entity.user());
        var clientId = Part.of(entity.clientId());
        for (var kind : values()) {
            if (kind.user == user && kind.clientId == clientId) {
                return kind;
            }
        }
        throw new IllegalArgumentException("a quota of nobody: " + entity);
    }

    /// Returns whether each client id gets its own account, so that accounts may outnumber quotas and users.
    boolean isOfEachClientId() {
        return clientId == Part.DEFAULT;
    }

    /// Returns the entity under which a quota of this kind would be configured for the client.
    QuotaEntity entity(String ownUser, String ownClientId) {
        return new QuotaEntity(user.name(ownUser), clientId.name(ownClientId));
    }

    /// Returns the entity whose account the client is charged to under a quota of this kind.
    QuotaEntity counted(String ownUser, String ownClientId) {
        return new QuotaEntity(user.counted(ownUser), clientId.counted(ownClientId));
    }
}
