package io.weirlog.client;

import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.WatchBrokersResponse;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What the client believes about the brokers: a pure function of the last message of each open watch. It remembers
/// nothing else, so metadata that went back and a replaced cluster need no rule.
///
/// @param brokers the registered brokers; empty if unknown
/// @param shunned the brokers that are demoted or cut off, and should not relay
record Standings(List<BrokerStanding> brokers, Set<Integer> fenced, Set<Integer> shunned) {
    static final Standings NONE = new Standings(List.of(), Set.of(), Set.of());

    /// A verdict counts only while the client reaches a better broker, because it has nowhere else to go otherwise.
    static Standings of(List<WatchBrokersResponse> messages) {
        var trusted = messages.stream().filter(message -> !message.getCutOff()).toList();
        var newest = trusted.stream().max(Comparator.comparingLong(WatchBrokersResponse::getMetadataIndex));
        if (newest.isEmpty()) {
            return NONE;
        }
        var fenced = ids(newest.get(), BrokerStanding::getFenced);
        var sender = newest.get().getBrokerId();
        if (trusted.stream()
                .noneMatch(other -> other.getBrokerId() != sender
                        && ids(other, BrokerStanding::getFenced).contains(sender))) {
            fenced.remove(sender);
        }
        var shunned = new HashSet<Integer>();
        for (var message : messages) {
            shunned.addAll(
                    message.getCutOff() ? Set.of(message.getBrokerId()) : ids(message, BrokerStanding::getDemoted));
        }
        shunned.removeAll(fenced);
        var all = new Standings(newest.get().getBrokersList(), Set.copyOf(fenced), Set.copyOf(shunned));
        return trusted.stream().anyMatch(message -> all.isSound(message.getBrokerId()))
                ? all
                : new Standings(all.brokers, all.fenced, Set.of());
    }

    private static Set<Integer> ids(WatchBrokersResponse message, Predicate<BrokerStanding> which) {
        return message.getBrokersList().stream()
                .filter(which)
                .map(BrokerStanding::getBrokerId)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /// Returns the brokers in service whose rack differs from that of the first message's sender.
    static Set<Integer> inOtherRacks(List<WatchBrokersResponse> messages) {
        var racked = messages.stream()
                .flatMap(message -> message.getBrokersList().stream())
                .filter(broker -> !broker.getRack().isEmpty())
                .toList();
        return racked.stream()
                .filter(home -> home.getBrokerId() == messages.get(0).getBrokerId())
                .limit(1)
                .flatMap(home -> racked.stream()
                        .filter(other -> !other.getFenced() && !other.getRack().equals(home.getRack())))
                .map(BrokerStanding::getBrokerId)
                .collect(Collectors.toSet());
    }

    static List<Address> addresses(List<BrokerStanding> brokers) {
        return brokers.stream()
                .flatMap(broker -> Address.tryParse(broker.getAddress()).stream())
                .toList();
    }

    boolean isSound(int broker) {
        return !fenced.contains(broker) && !shunned.contains(broker);
    }

    /// Returns the address that a broker advertises. It is empty if an unfenced broker has the same, as behind a
    /// balancer, or after a replacement under another id.
    Optional<Address> address(int broker) {
        return brokers.stream()
                .filter(one -> one.getBrokerId() == broker)
                .findAny()
                .flatMap(one -> Address.tryParse(one.getAddress()))
                .filter(address -> advertisers(address).stream().allMatch(id -> id == broker || fenced.contains(id)));
    }

    private List<Integer> advertisers(Address address) {
        return advertisers(brokers, address);
    }

    static List<Integer> advertisers(List<BrokerStanding> brokers, Address address) {
        return brokers.stream()
                .filter(one -> Address.tryParse(one.getAddress()).equals(Optional.of(address)))
                .map(BrokerStanding::getBrokerId)
                .toList();
    }

    /// Returns whether a connection may lead to a fenced broker.
    ///
    /// @param seen the brokers that have named themselves on the connection
    boolean mayLeadTo(int broker, Address address, Set<Integer> seen) {
        if (!seen.isEmpty()) {
            return seen.contains(broker);
        }
        return address(broker).equals(Optional.of(address))
                || advertisers(address).size() != 1;
    }
}
