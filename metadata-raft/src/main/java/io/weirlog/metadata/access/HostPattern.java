package io.weirlog.metadata.access;

import io.weirlog.common.Invariant;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Comparator;

/// The client addresses that a rule applies to: any address, a single one, or a CIDR block (RFC 4632).
///
/// @param addressBits 32 for IPv4, 128 for IPv6, 0 for any address
/// @param high the first 64 bits of the address; an IPv4 address has all of its bits at the top
/// @param low the other 64 bits
/// @param prefixBits how many leading bits count; the others are 0 here
public record HostPattern(int addressBits, long high, long low, int prefixBits) implements Comparable<HostPattern> {
    public static final HostPattern ANY = new HostPattern(0, 0, 0, 0);

    private static final String ANY_TEXT = "*";
    private static final int IPV4_BITS = 32;
    private static final int IPV6_BITS = 128;

    private static final Comparator<HostPattern> ORDER = Comparator.comparingInt(HostPattern::addressBits)
            .thenComparing(HostPattern::high, Long::compareUnsigned)
            .thenComparing(HostPattern::low, Long::compareUnsigned)
            .thenComparingInt(HostPattern::prefixBits);

    public HostPattern {
        Invariant.check(
                addressBits == 0 || addressBits == IPV4_BITS || addressBits == IPV6_BITS,
                "an address of %s bits",
                addressBits);
        Invariant.check(prefixBits >= 0 && prefixBits <= addressBits, "%s of %s bits", prefixBits, addressBits);
        Invariant.check(
                (high & ~highMask(prefixBits)) == 0 && (low & ~lowMask(prefixBits)) == 0,
                "an address with bits behind the first %s",
                prefixBits);
    }

    /// @param text `*`, an address, or a block such as `10.0.0.0/8`; never a name, which would have to be looked up
    /// @throws IllegalArgumentException if the text is invalid
    public static HostPattern parse(String text) {
        if (text.equals(ANY_TEXT)) {
            return ANY;
        }
        int slash = text.indexOf('/');
        byte[] address = address(slash < 0 ? text : text.substring(0, slash));
        int bits = address.length * Byte.SIZE;
        int prefixBits = slash < 0 ? bits : prefixBits(text.substring(slash + 1), bits);
        var block = of(address, prefixBits);
        var whole = of(address, bits);
        if (block.high != whole.high || block.low != whole.low) {
            throw new IllegalArgumentException("the block of that address is " + block);
        }
        return block;
    }

    /// @param address 4 or 16 bytes; bits after the prefix are ignored
    /// @param prefixBits how many of its leading bits count
    /// @throws IllegalArgumentException if there is no such address or block
    public static HostPattern of(byte[] address, int prefixBits) {
        int bits = address.length * Byte.SIZE;
        if ((bits != IPV4_BITS && bits != IPV6_BITS) || prefixBits < 0 || prefixBits > bits) {
            throw new IllegalArgumentException(prefixBits + " bits of an address of " + bits);
        }
        return new HostPattern(
                bits, high(address) & highMask(prefixBits), low(address) & lowMask(prefixBits), prefixBits);
    }

    public boolean isAny() {
        return addressBits == 0;
    }

    public boolean matches(InetAddress host) {
        if (isAny()) {
            return true;
        }
        byte[] address = host.getAddress();
        return address.length * Byte.SIZE == addressBits
                && (high(address) & highMask(prefixBits)) == high
                && (low(address) & lowMask(prefixBits)) == low;
    }

    /// Whether this pattern matches every address that the other matches.
    public boolean covers(HostPattern that) {
        return isAny()
                || (addressBits == that.addressBits
                        && prefixBits <= that.prefixBits
                        && equals(of(that.address(), prefixBits)));
    }

    /// The first address: 4 or 16 bytes, or none for any address.
    public byte[] address() {
        var bytes = new byte[addressBits / Byte.SIZE];
        ByteBuffer.wrap(ByteBuffer.allocate(IPV6_BITS / Byte.SIZE)
                        .putLong(high)
                        .putLong(low)
                        .array())
                .get(bytes);
        return bytes;
    }

    private static byte[] address(String text) {
        try {
            byte[] address = InetAddress.ofLiteral(text).getAddress();
            // Java also reads "10.1" as 10.0.0.1, and accepts an interface name after an address. Reject both.
            if (text.indexOf('%') < 0
                    && (text.indexOf(':') >= 0
                            || text.chars().filter(c -> c == '.').count() == 3)) {
                return address;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, with a more helpful message.
        }
        throw new IllegalArgumentException(
                "write an address such as 10.0.0.1 or 2001:db8::1, a block such as 10.0.0.0/8, or * for any");
    }

    private static int prefixBits(String text, int bitsMax) {
        boolean isNumber = !text.isEmpty() && text.length() <= 3 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isNumber || Integer.parseInt(text) > bitsMax) {
            throw new IllegalArgumentException("behind the / is a number from 0 to " + bitsMax);
        }
        return Integer.parseInt(text);
    }

    private static long high(byte[] address) {
        var bytes = ByteBuffer.wrap(address);
        return address.length == Integer.BYTES ? (long) bytes.getInt() << Integer.SIZE : bytes.getLong();
    }

    private static long low(byte[] address) {
        return address.length == Integer.BYTES ? 0 : ByteBuffer.wrap(address).getLong(Long.BYTES);
    }

    private static long highMask(int bits) {
        return bits == 0 ? 0 : -1L << (Long.SIZE - Math.min(bits, Long.SIZE));
    }

    private static long lowMask(int bits) {
        return bits <= Long.SIZE ? 0 : -1L << (2 * Long.SIZE - bits);
    }

    @Override
    public int compareTo(HostPattern that) {
        return ORDER.compare(this, that);
    }

    /// Returns the format that [#parse] accepts.
    @Override
    public String toString() {
        if (isAny()) {
            return ANY_TEXT;
        }
        try {
            var text = InetAddress.getByAddress(address()).getHostAddress();
            return prefixBits == addressBits ? text : text + "/" + prefixBits;
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of " + addressBits + " bits", e);
        }
    }
}
