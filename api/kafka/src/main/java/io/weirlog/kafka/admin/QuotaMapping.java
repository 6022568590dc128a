package io.weirlog.kafka.admin;

import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaEntity.Name;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.v1.QuotaSubject;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Maps quotas to Kafka's entities and keys, and back.
///
/// | Kafka | here |
/// |---|---|
/// | `producer_byte_rate` | `bytes_written_per_second` |
/// | `consumer_byte_rate` | `bytes_read_per_second` |
/// | `controller_mutation_rate`, a second | `partitions_created_per_minute` |
/// | – | `requests_per_second` |
/// | `request_percentage` | the same, without effect |
public final class QuotaMapping {
    private static final int SECONDS_PER_MINUTE = 60;

    private QuotaMapping() {}

    /// @param key the name in the gRPC API
    /// @param factor converts Kafka's unit to that of the gRPC API
    private record Limit(String kafka, String key, double factor) {}

    private static Limit limit(QuotaKey key) {
        var own = key.name().toLowerCase(Locale.ROOT);
        return switch (key) {
            case BYTES_WRITTEN_PER_SECOND -> new Limit("producer_byte_rate", own, 1);
            case BYTES_READ_PER_SECOND -> new Limit("consumer_byte_rate", own, 1);
            case REQUESTS_PER_SECOND, REQUEST_PERCENTAGE -> new Limit(own, own, 1);
            case PARTITIONS_CREATED_PER_MINUTE -> new Limit("controller_mutation_rate", own, SECONDS_PER_MINUTE);
        };
    }

    private static Limit limit(String kafka) {
        return Arrays.stream(QuotaKey.values())
                .map(QuotaMapping::limit)
                .filter(limit -> limit.kafka().equals(kafka))
                .findFirst()
                .orElseThrow(() -> Errors.INVALID_REQUEST.exception("there is no quota " + kafka + ", only "
                        + Arrays.stream(QuotaKey.values())
                                .map(key -> limit(key).kafka())
                                .toList()));
    }

    /// Returns the gRPC API's name for one of Kafka's keys.
    public static String key(String kafka) {
        return limit(kafka).key();
    }

    /// Converts a limit to the unit of the gRPC API.
    public static double value(String kafka, double value) {
        if (!(value > 0) || Double.isInfinite(value)) {
            throw Errors.INVALID_REQUEST.exception(kafka + ": a quota is a number above 0");
        }
        return value * limit(kafka).factor();
    }

    static Map<String, Double> limits(Quota quota) {
        var limits = new LinkedHashMap<String, Double>();
        quota.limits()
                .forEach((key, value) ->
                        limits.put(limit(key).kafka(), value / limit(key).factor()));
        return limits;
    }

    /// Converts an entity to Kafka's map, in which null stands for the default.
    static Map<String, @Nullable String> entity(QuotaEntity entity) {
        var parts = new HashMap<String, @Nullable String>();
        entity.user().ifPresent(name -> parts.put(ClientQuotaEntity.USER, text(name)));
        entity.clientId().ifPresent(name -> parts.put(ClientQuotaEntity.CLIENT_ID, text(name)));
        return parts;
    }

    private static @Nullable String text(Name name) {
        return switch (name) {
            case Name.Named(var text) -> text;
            case Name.Default() -> null;
        };
    }

    /// @throws org.apache.kafka.common.errors.ApiException if the entity is of a type without quotas
    public static QuotaSubject subject(Map<String, @Nullable String> entity) {
        var subject = QuotaSubject.newBuilder();
        entity.forEach((type, given) -> {
            var name = Optional.ofNullable(given);
            switch (type) {
                case ClientQuotaEntity.USER ->
                    name.ifPresentOrElse(subject::setUser, () -> subject.setDefaultUser(true));
                case ClientQuotaEntity.CLIENT_ID ->
                    name.ifPresentOrElse(subject::setClientId, () -> subject.setDefaultClientId(true));
                default ->
                    throw Errors.INVALID_REQUEST.exception(
                            "quotas are for users and client ids: there are none for '" + type + "'");
            }
        });
        return subject.build();
    }
}
