package io.weirlog.kafka.api;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.SiteCheck;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Keeps a rehearsal and production apart (Y13).
final class Rehearsals {
    private Rehearsals() {}

    /// Throws unless the client may use the API now. A client of production retries, until its address leads to the
    /// primary. A rehearsal's client fails.
    static void check(MetadataImage image, ApiKeys api, String clientId) {
        boolean rehearses = SiteCheck.rehearses(clientId);
        var refusal = SiteCheck.ofRehearsal(image, rehearses);
        if (refusal.isEmpty() || onlyMonitors(api)) {
            return;
        }
        var retried = api == ApiKeys.PRODUCE || api == ApiKeys.FETCH
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : Errors.COORDINATOR_NOT_AVAILABLE;
        throw (rehearses ? Errors.POLICY_VIOLATION : retried)
                .exception(refusal.get().getMessage());
    }

    private static boolean onlyMonitors(ApiKeys api) {
        return Stream.of("METADATA", "DESCRIBE", "LIST_").anyMatch(api.name()::contains);
    }
}
