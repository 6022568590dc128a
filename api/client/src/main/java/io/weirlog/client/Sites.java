package io.weirlog.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides which site of a pair the client uses (ADR 179). Pure, and not thread-safe. `sites.json` of the conformance
/// kit has the histories that all libraries follow.
///
/// | At a given address answers | The client |
/// |---|---|
/// | the pair's primary, in a later term | moves there |
/// | the pair's primary, in the term of the client's site, which is no primary | moves there |
/// | any other state of the other site | stays |
/// | an unrelated cluster | follows it, unless either is part of a pair and another site may exist |
final class Sites {
    private final List<Address> given;
    /// The cluster that has last answered at each given address.
    private final Map<Address, String> clusters = new HashMap<>();
    private @Nullable SiteReport own;
    private boolean hasMetSite;

    enum Step {
        STAY,
        /// All ids and numbers that the client has got from brokers are void.
        MOVE,
        /// Another cluster has replaced the client's.
        FOLLOW
    }

    Sites(List<Address> given) {
        this.given = given;
    }

    Step meet(Address address, SiteReport found) {
        var known = own == null ? found : own;
        var isSame = known.cluster().equals(found.cluster());
        if (found.cluster().isEmpty()
                || !(given.contains(address) || found.cluster().equals(cluster()))) {
            return Step.STAY;
        }
        hasMetSite |= found.isSite();
        var step = step(known, found, isSame);
        if (step != Step.STAY || (isSame && found.term() >= known.term())) {
            own = found;
        }
        if (step == Step.FOLLOW) {
            clusters.clear();
        }
        if (given.contains(address)) {
            clusters.put(address, found.cluster());
        }
        return step;
    }

    private Step step(SiteReport known, SiteReport found, boolean isSame) {
        var isLater = found.isPrimary() && found.term() > known.term();
        if (isSame) {
            // The other site may have been the primary meanwhile, and this one may have copied its topics anew.
            return isLater && known.isSite() && !others().isEmpty() ? Step.MOVE : Step.STAY;
        }
        if (known.isPairedWith(found)) {
            var isBetter = found.isPrimary() && found.term() == known.term() && !known.isPrimary();
            return isLater || isBetter ? Step.MOVE : Step.STAY;
        }
        return (known.isSite() || !found.isPrimary()) && !others().isEmpty() ? Step.STAY : Step.FOLLOW;
    }

    boolean hasMetSite() {
        return hasMetSite;
    }

    /// Returns the identity of the client's cluster; empty before the first answer.
    String cluster() {
        return own == null ? "" : own.cluster();
    }

    /// Returns the given addresses that lead to another cluster, or have not answered yet.
    List<Address> others() {
        return given.stream()
                .filter(address -> !cluster().equals(clusters.get(address)))
                .toList();
    }

    /// Returns the given addresses that are known to lead to another cluster.
    List<Address> elsewhere() {
        return others().stream().filter(clusters::containsKey).toList();
    }
}
