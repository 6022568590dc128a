package io.weirlog.server.peer;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.stream.Collectors;

/// The address at which a node is called, and how the last call ended. Messages about a silent node include it.
///
/// @param address the host and port
/// @param outcome the last error, or a phrase that says why there is none
/// @param lacksMetadata whether the node runs, but is a controller that waits because it has no metadata
public record Contact(BrokerId node, String address, String outcome, boolean lacksMetadata) {
    private static final int NAMED_MAX = 5;
    private static final String ANSWERS = "it answers at this port";

    public Contact(BrokerId node, String address, String outcome) {
        this(node, address, outcome, false);
    }

    public static Contact answering(BrokerId node, String address) {
        return new Contact(node, address, ANSWERS);
    }

    public boolean answers() {
        return outcome.equals(ANSWERS);
    }

    /// Returns the first contacts in parentheses after a space, to end a message; nothing if there is none.
    public static String suffix(List<Contact> contacts) {
        return contacts.isEmpty()
                ? ""
                : contacts.stream()
                        .limit(NAMED_MAX)
                        .map(Contact::toString)
                        .collect(Collectors.joining("; ", " (", contacts.size() > NAMED_MAX ? "; ...)" : ")"));
    }

    @Override
    public String toString() {
        return "node " + node + " at " + address + ": " + outcome;
    }
}
