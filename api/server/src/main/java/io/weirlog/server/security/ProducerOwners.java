package io.weirlog.server.security;

import io.weirlog.server.request.ClientIdentity;

/// A producer id carries a mark of its owner. So each broker can tell whose it is, and none has to store that.
///
/// ```
/// bit  63 .. 53 | 52 | 51 .. 32 | 31 .. 0
///          0    |  1 |   mark   | the number that the metadata gave
/// ```
/// Mark 0 stands for transactions: their coordinator knows the transactional id of each producer id. Any other mark is
/// a hash of a user's name. Ids of another form have no owner. Marked ids stay below 2⁵³, where JavaScript's numbers
/// are exact.
public final class ProducerOwners {
    private static final int NUMBER_BITS = 32;
    private static final int MARK_BITS = 20;
    private static final long MARKED = 1L << (NUMBER_BITS + MARK_BITS);
    private static final long MARK_MAX = (1L << MARK_BITS) - 1;
    private static final long TRANSACTIONS = 0;

    private ProducerOwners() {}

    /// The id of a producer without a transactional id. It has no owner unless the client has logged in.
    public static long ofClient(long number, ClientIdentity client) {
        return client.principal() instanceof ClientIdentity.Principal.User(var name)
                ? marked(number, mark(name))
                : number;
    }

    /// The id of a producer with a transactional id.
    public static long ofTransactions(long number) {
        return marked(number, TRANSACTIONS);
    }

    private static long marked(long number, long mark) {
        return number >>> NUMBER_BITS == 0 ? MARKED | (mark << NUMBER_BITS) | number : number;
    }

    /// Whether the id is the client's, or has no owner.
    static boolean mayUse(ClientIdentity client, long producerId, boolean inTransaction) {
        if (producerId >>> (NUMBER_BITS + MARK_BITS) != 1) {
            return true;
        }
        long mark = (producerId >>> NUMBER_BITS) & MARK_MAX;
        return mark == TRANSACTIONS ? inTransaction : mark == mark(client.principalName());
    }

    /// All brokers must agree on it, in all versions. The Java language defines a string's hash.
    private static long mark(String user) {
        return 1 + Math.floorMod(user.hashCode(), MARK_MAX);
    }
}
