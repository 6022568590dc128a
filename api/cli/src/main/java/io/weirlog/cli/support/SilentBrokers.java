package io.weirlog.cli.support;

import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.server.peer.Contact;
import io.weirlog.v1.Broker;
import java.util.Collection;
import java.util.List;

/// Asks the cluster why brokers are silent, for responses that name only their ids.
public final class SilentBrokers {
    private SilentBrokers() {}

    /// Returns the brokers' addresses and last errors, to end a message; nothing if the cluster does not say.
    public static String contacts(WeirlogClient client, Collection<Integer> ids) {
        return Contact.suffix(of(client, ids));
    }

    public static List<Contact> of(WeirlogClient client, Collection<Integer> ids) {
        try {
            return ids.isEmpty()
                    ? List.of()
                    : client.admin().describeBrokers().stream()
                            .filter(broker -> ids.contains(broker.getBrokerId()))
                            .map(SilentBrokers::contact)
                            .toList();
        } catch (WeirlogException e) {
            // The command has its result already, and must not fail for lack of a detail.
            return List.of();
        }
    }

    private static Contact contact(Broker broker) {
        var without = broker.getVersion().isEmpty() ? "no answer" : "it answers at this port";
        return new Contact(
                new BrokerId(broker.getBrokerId()),
                broker.getInternalAddress(),
                broker.getError().isEmpty() ? without : broker.getError());
    }
}
