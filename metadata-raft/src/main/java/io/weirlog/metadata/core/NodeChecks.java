package io.weirlog.metadata.core;

import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The validation that broker and controller registrations share.
///
/// @param reason the reason to report for an invalid endpoint or feature range
/// @param node the node's name in messages, such as "broker 3"
record NodeChecks(RejectReason reason, String node, CommandProblems problems) {
    private static final Pattern ENDPOINT_NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    void checkEndpoints(Map<String, Endpoint> endpoints) {
        int count = endpoints.size();
        if (count < 1 || count > MetadataLimits.ENDPOINTS_PER_NODE_MAX) {
            problems.add(
                    reason,
                    "%s: 1 to %s endpoints are needed, not %s",
                    node,
                    MetadataLimits.ENDPOINTS_PER_NODE_MAX,
                    count);
            return;
        }
        new TreeMap<>(endpoints).forEach(this::checkEndpoint);
    }

    private void checkEndpoint(String name, Endpoint endpoint) {
        if (!ENDPOINT_NAME.matcher(name).matches()) {
            problems.add(reason, "%s: endpoint name must match %s", node, ENDPOINT_NAME.pattern());
            return;
        }
        if (endpoint.host().isBlank() || endpoint.host().length() > MetadataLimits.HOST_CHARS_MAX) {
            problems.add(
                    reason,
                    "%s: the host of endpoint %s has 1 to %s characters",
                    node,
                    name,
                    MetadataLimits.HOST_CHARS_MAX);
        }
        if (endpoint.port() < 1 || endpoint.port() > 65_535) {
            problems.add(reason, "%s: the port of endpoint %s is 1 to 65535, not %s", node, name, endpoint.port());
        }
    }

    /// @param level the cluster's feature level
    void checkFeatures(FeatureRange features, int level) {
        if (features.min() < FeatureRange.FIRST_LEVEL || features.max() < features.min()) {
            problems.add(reason, "%s: no feature levels from %s to %s", node, features.min(), features.max());
        } else if (!features.includes(level)) {
            problems.add(
                    RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                    "%s supports feature level %s, the cluster works at %s: run a version that supports it",
                    node,
                    features,
                    level);
        }
    }
}
