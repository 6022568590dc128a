package io.weirlog.kafka.network;

import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import java.time.Duration;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Charges clients for their requests. The response carries the throttle time, and the connection is not read for that
/// time (KIP-219). A client that waits by itself then has no request in flight that could time out.
public final class RequestQuota {
    private RequestQuota() {}

    /// Requests before a login are free: all clients that log in at the same time would share the anonymous quota.
    ///
    /// @param requestBytes as they came
    /// @return how long the client has to wait
    static Duration charge(Throttle throttle, ClientIdentity client, ApiKeys api, int requestBytes) {
        if (client.principal() instanceof ClientIdentity.Principal.Anonymous
                && LoginSession.BEFORE_LOGIN.contains(api)) {
            return Duration.ZERO;
        }
        var forRequest = throttle.charge(client, QuotaKey.REQUESTS_PER_SECOND, 1);
        return api == ApiKeys.PRODUCE
                ? longer(forRequest, throttle.charge(client, QuotaKey.BYTES_WRITTEN_PER_SECOND, requestBytes))
                : forRequest;
    }

    /// @return the same for what the client is answered
    static Duration charge(Throttle throttle, ClientIdentity client, ApiMessage answer) {
        return switch (answer) {
            case FetchResponseData fetched
            when throttle.limits(client, QuotaKey.BYTES_READ_PER_SECOND) ->
                throttle.charge(client, QuotaKey.BYTES_READ_PER_SECOND, recordBytes(fetched));
            // They were charged when they were created, or refused. Without a throttle time a client would ask again
            // at once (KIP-599).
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
