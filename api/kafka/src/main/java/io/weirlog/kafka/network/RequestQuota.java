package io.weirlog.kafka.network;

import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Throttle.Use;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Computes the quota usage of requests. The response carries the throttle time, and the connection is not read for
/// that time (KIP-219). A client that waits by itself then has no request in flight that could time out.
public final class RequestQuota {
    private static final Use REQUEST = new Use(QuotaKey.REQUESTS_PER_SECOND, 1);

    private RequestQuota() {}

    /// Returns the quota usage of a request. Requests before a login are free: all clients that log in at the same time
    /// would share the anonymous quota.
    ///
    /// @param requestBytes the size of the request on the wire
    static List<Use> uses(ClientIdentity client, short apiKey, int requestBytes) {
        if (client.principal() instanceof ClientIdentity.Principal.Anonymous
                && ApiKeys.hasId(apiKey)
                && LoginSession.BEFORE_LOGIN.contains(ApiKeys.forId(apiKey))) {
            return List.of();
        }
        return apiKey == ApiKeys.PRODUCE.id
                ? List.of(REQUEST, new Use(QuotaKey.BYTES_WRITTEN_PER_SECOND, requestBytes))
                : List.of(REQUEST);
    }

    /// Returns how long the client has to wait after a request.
    static Duration owed(Throttle throttle, ClientIdentity client, ApiKeys api) {
        return throttle.isOn() ? throttle.owed(client, uses(client, api.id, 0)) : Duration.ZERO;
    }

    /// Returns how long the client has to wait for the usage that the handler has already charged for a response.
    static Duration owed(Throttle throttle, ClientIdentity client, ApiMessage answer) {
        return switch (answer) {
            case FetchResponseData _, ShareFetchResponseData _ ->
                throttle.charge(client, QuotaKey.BYTES_READ_PER_SECOND, 0);
            // Without a throttle time a client would ask again at once (KIP-599).
            case CreateTopicsResponseData _, CreatePartitionsResponseData _ ->
                throttle.charge(client, QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 0);
            default -> Duration.ZERO;
        };
    }

    public static long recordBytes(FetchResponseData answer) {
        long bytes = 0;
        for (var topic : answer.responses()) {
            for (var partition : topic.partitions()) {
                bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
            }
        }
        return bytes;
    }

    /// How long the client would have to wait now, by any quota.
    static Duration owed(Throttle throttle, ClientIdentity client) {
        var owed = Duration.ZERO;
        for (var key : QuotaKey.values()) {
            owed = longer(owed, throttle.charge(client, key, 0));
        }
        return owed;
    }

    static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
