package io.weirlog.metadata.codec;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.storage.v1.SiteRecord;
import io.weirlog.storage.v1.SiteRoleRecord;

/// The stored form of a [SiteImage].
final class SiteCodec {
    private static final StoredEnum<SiteImage.Role, SiteRoleRecord> ROLES =
            new StoredEnum<>(SiteImage.Role.class, SiteRoleRecord.class, "SITE_ROLE_RECORD_");

    private SiteCodec() {}

    static SiteRecord encoded(SiteImage site) {
        return SiteRecord.newBuilder()
                .setRole(ROLES.stored(site.role()))
                .setTerm(site.term())
                .setPair(site.pair())
                .setPrimary(site.primary())
                .setVersion(site.version())
                .build();
    }

    static SiteImage decoded(SiteRecord record) throws MalformedRecordException {
        return new SiteImage(
                ROLES.constant(record.getRole()),
                record.getTerm(),
                record.getPair(),
                record.getPrimary(),
                record.getVersion());
    }
}
