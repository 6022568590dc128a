package io.weirlog.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;

/// Chooses the broker for requests that any broker can serve, from the bootstrap addresses and the cluster's latest
/// broker list. It keeps one broker until that fails. Thread-safe.
final class KnownBrokers {
    /// The limit on discovered brokers, which is ample for failover.
    private static final int BROKERS_MAX = 100;
    /// The minimum interval between refreshes of the broker list.
    private static final long AGE_NANOS = Duration.ofSeconds(30).toNanos();
    /// The refusals after which a broker is left. Any broker gives one or two during an election.
    private static final int REFUSALS_MAX = 3;

    private List<Address> bootstrap;
    private final Predicate<Address> isPassedOver;
    private volatile List<Address> all;
    private volatile List<Address> advertised = List.of();
    private volatile Address current;
    private int refusals;
    private boolean asked;
    private long askedNanos;

    /// @param isPassedOver names the brokers that must not become the current one
    KnownBrokers(List<Address> bootstrap, Predicate<Address> isPassedOver) {
        this.isPassedOver = isPassedOver;
        this.bootstrap = bootstrap;
        this.all = bootstrap;
        this.current = bootstrap.get(0);
    }

    Address current() {
        return current;
    }

    int count() {
        return all.size();
    }

    List<Address> all() {
        return all;
    }

    List<Address> advertised() {
        return advertised;
    }

    /// Switches to the next broker if the failed one is the current one.
    synchronized void next(Address failed) {
        leave(failed, isPassedOver.negate());
    }

    /// Works like [#next], but takes a broker that is passed over if no other remains. The verdict against it may be
    /// the silent broker's last word, and out of date.
    synchronized void silent(Address address) {
        next(address);
        leave(address, other -> true);
    }

    private void leave(Address failed, Predicate<Address> isEligible) {
        if (failed.equals(current)) {
            var others = new ArrayList<>(all);
            Collections.rotate(others, -all.indexOf(failed) - 1);
            current = others.stream().filter(isEligible).findFirst().orElse(failed);
            refusals = 0;
        }
    }

    /// Counts a refusal that other brokers may not share. Successes do not reset the count, because a broker with stale
    /// metadata still answers many requests.
    synchronized void refused(Address address) {
        if (address.equals(current) && ++refusals >= REFUSALS_MAX) {
            next(address);
        }
    }

    /// Returns whether the broker list needs a refresh. It returns true at most once in each interval.
    synchronized boolean takeDue(long nowNanos) {
        var due = !asked || nowNanos - askedNanos >= AGE_NANOS;
        if (due) {
            asked = true;
            askedNanos = nowNanos;
        }
        return due;
    }

    /// Replaces the bootstrap addresses.
    synchronized void give(List<Address> addresses) {
        bootstrap = addresses;
        learn(advertised);
    }

    /// Forgets the discovered brokers, and makes their refresh due.
    synchronized void forget() {
        asked = false;
        learn(List.of());
    }

    /// Replaces the discovered brokers, and keeps the bootstrap addresses.
    synchronized void learn(Collection<Address> brokers) {
        var known = new LinkedHashSet<>(bootstrap);
        advertised = brokers.stream().limit(BROKERS_MAX).toList();
        known.addAll(advertised);
        if (!known.contains(current)) {
            current = known.iterator().next();
        }
        all = List.copyOf(new ArrayList<>(known));
    }
}
