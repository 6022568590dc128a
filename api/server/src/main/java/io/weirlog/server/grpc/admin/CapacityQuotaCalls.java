package io.weirlog.server.grpc.admin;

import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.Observed;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.LocalQuotaUse;
import io.weirlog.server.status.TopicQuotaMonitor;
import io.weirlog.server.status.TopicQuotaUse;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.ListCapacityQuotasRequest;
import io.weirlog.v1.ListCapacityQuotasResponse;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Translates the calls for capacity quotas, and adds their use to the list.
public final class CapacityQuotaCalls {
    private final TopicLookup metadata;
    private final TopicQuotaMonitor topicUse;
    private final BrokerObservations observations;

    public CapacityQuotaCalls(TopicLookup metadata, TopicQuotaMonitor topicUse, BrokerObservations observations) {
        this.metadata = metadata;
        this.topicUse = topicUse;
        this.observations = observations;
    }

    /// @throws IllegalArgumentException if the request has no subject, or an unknown key
    public static AccessRequest.AlterCapacityQuota change(AlterCapacityQuotaRequest request) {
        var limits = new EnumMap<CapacityKey, Long>(CapacityKey.class);
        new TreeMap<>(request.getSetLimitsMap()).forEach((key, limit) -> limits.put(key(key), limit));
        return new AccessRequest.AlterCapacityQuota(
                subject(request.getSubject()),
                limits,
                request.getDeleteLimitsList().stream()
                        .map(CapacityQuotaCalls::key)
                        .collect(Collectors.toSet()),
                request.hasOwner() ? Optional.of(request.getOwner()) : Optional.empty());
    }

    private static CapacityKey key(String text) {
        var keys = List.of(CapacityKey.values());
        return keys.stream()
                .filter(key -> key.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no limit '" + text + "', only "
                        + keys.stream().map(CapacityKey::text).toList()));
    }

    private static CapacitySubject subject(io.weirlog.v1.CapacitySubject subject) {
        if (subject.getDefaultUser()) {
            return new CapacitySubject.DefaultUser();
        }
        return switch (subject.getSubjectCase()) {
            case USER -> new CapacitySubject.User(subject.getUser());
            case TOPIC_PREFIX -> new CapacitySubject.Topics(subject.getTopicPrefix());
            case DEFAULT_USER, SUBJECT_NOT_SET ->
                throw new IllegalArgumentException("`subject` must name a user, the default user or a topic prefix");
        };
    }

    private static io.weirlog.v1.CapacitySubject message(CapacitySubject subject) {
        var message = io.weirlog.v1.CapacitySubject.newBuilder();
        switch (subject) {
            case CapacitySubject.DefaultUser() -> message.setDefaultUser(true);
            case CapacitySubject.User(var name) -> message.setUser(name);
            case CapacitySubject.Topics(var prefix) -> message.setTopicPrefix(prefix);
        }
        return message.build();
    }

    CompletableFuture<ListCapacityQuotasResponse> list(ListCapacityQuotasRequest request) {
        var image = metadata.image();
        Page.checkSize(request.getPageSize());
        var last = AccessLists.last(
                request.getPageToken(), io.weirlog.v1.CapacitySubject.parser(), CapacityQuotaCalls::subject);
        var page = Page.of(
                AccessLists.behind(image.access().capacity().all().stream(), last, CapacityQuota::subject),
                request.getPageSize(),
                quota -> AccessLists.token(message(quota.subject()).toByteString()));
        boolean hasUsers = page.items().stream()
                .anyMatch(quota -> quota.limit(CapacityKey.CONNECTIONS).isPresent());
        var connections = observations.ask(image, Observed.OBSERVED_USER_CONNECTIONS, _ -> hasUsers);
        return topicUse.measure().thenCombine(connections, (topics, users) -> {
            var used = used(topics, users.given().values());
            var response = ListCapacityQuotasResponse.newBuilder()
                    .setNextPageToken(page.nextToken())
                    .setMetadataIndex(image.index());
            for (var quota : page.items()) {
                var row = response.addQuotasBuilder()
                        .setSubject(message(quota.subject()))
                        .setOwner(quota.owner().orElse(""));
                quota.limits()
                        .forEach((key, limit) -> row.putLimits(key.text(), limit)
                                .putUsed(key.text(), used.getOrDefault(new Limited(quota.subject(), key), 0L)));
            }
            return response.build();
        });
    }

    private record Limited(CapacitySubject subject, CapacityKey key) {}

    private static Map<Limited, Long> used(List<TopicQuotaUse> topics, Collection<ObserveBrokerResponse> brokers) {
        var used = new HashMap<Limited, Long>();
        topics.forEach(
                use -> used.put(new Limited(use.limit().topics(), use.limit().key()), use.used()));
        for (var broker : brokers) {
            broker.getUserConnectionsMap().forEach((user, count) -> {
                var subject = user.equals(LocalQuotaUse.OTHER_USERS)
                        ? new CapacitySubject.DefaultUser()
                        : new CapacitySubject.User(user);
                used.merge(new Limited(subject, CapacityKey.CONNECTIONS), count, Math::max);
            });
        }
        return used;
    }
}
