package io.weirlog.server.security;

import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.request.ClientIdentity;
import java.util.Optional;
import java.util.regex.Pattern;

/// Encodes a producer id's owner as a mark inside the id, so that every broker can check it without storing anything.
///
/// ```
/// bit  63 .. 53 | 52 | 51 .. 32 | 31 .. 0
///          0    |  1 |   mark   | the number that the metadata gave
///
/// bit  63 .. 50 | 49 | 48 .. 37 | 36 .. 0
///          0    |  1 |   mark   | the low bits of the number
/// ```
/// The second form serves after a recovery, whose numbers are derived from the time and have more than 50 bits.
///
/// Mark 0 stands for transactions: their coordinator knows the transactional id of each producer id. Any other mark is
/// a hash of a user's name. Ids of another form have no owner. Marked ids stay below 2⁵³, where JavaScript's numbers
/// are exact.
///
/// The id of a `producer.client_id` cannot carry a mark: a broker with `auth.mode=off` marks no ids, and a
/// sequence that moved between two ids would be refused, doubled, or taken for a repetition. So the name is
/// guarded instead.
public final class ProducerOwners {
    private static final Layout ORDINARY = new Layout(20, 32);
    private static final Layout RECOVERED = new Layout(12, 37);
    private static final long TRANSACTIONS = 0;
    /// Matches random names: a UUID, 12 bytes in hexadecimal, or the three decimal numbers of the C++ example.
    private static final Pattern RANDOM = Pattern.compile("[0-9a-fA-F-]{24}");

    private record Layout(int markBits, int numberBits) {
        static Optional<Layout> of(long number) {
            if (RECOVERED.prefix(number) > 1) {
                return Optional.of(RECOVERED);
            }
            return number >>> ORDINARY.numberBits == 0 ? Optional.of(ORDINARY) : Optional.empty();
        }

        long prefix(long id) {
            return id >>> (markBits + numberBits);
        }

        long id(long number, long mark) {
            return (((1L << markBits) | mark) << numberBits) | (number & mask(numberBits));
        }

        long markIn(long id) {
            return (id >>> numberBits) & mask(markBits);
        }

        /// All brokers must agree on this value, in all versions. The Java language defines a string's hash.
        long markOf(String user) {
            return 1 + Math.floorMod(user.hashCode(), mask(markBits));
        }

        private static long mask(int bits) {
            return (1L << bits) - 1;
        }
    }

    private ProducerOwners() {}

    /// The id of a producer without a transactional id. It has no owner unless the client has logged in.
    public static long ofClient(long number, ClientIdentity client) {
        return client.principal() instanceof ClientIdentity.Principal.User user
                ? Layout.of(number)
                        .map(layout -> layout.id(number, layout.markOf(user.name())))
                        .orElse(number)
                : number;
    }

    /// The id of a producer with a transactional id.
    public static long ofTransactions(long number) {
        return Layout.of(number).map(layout -> layout.id(number, TRANSACTIONS)).orElse(number);
    }

    /// Whether the id is the client's, or has no owner.
    static boolean mayUse(ClientIdentity client, long producerId, boolean inTransaction) {
        if (producerId >= MetadataLimits.PRODUCER_IDS_END) {
            return false; // Such an id derives from a client id. Readers see it, so only that name proves ownership.
        }
        var layout = ORDINARY.prefix(producerId) == 1 ? ORDINARY : RECOVERED;
        if (layout.prefix(producerId) != 1) {
            return true;
        }
        long mark = layout.markIn(producerId);
        return mark == TRANSACTIONS ? inTransaction : mark == layout.markOf(client.principalName());
    }

    /// Whether a `producer.client_id` looks like one that no other writer would choose.
    static boolean isRandom(String name) {
        return RANDOM.matcher(name).find();
    }
}
