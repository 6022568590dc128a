package io.weirlog.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.weirlog.metadata.PortAdmission;
import io.weirlog.tls.TlsContext;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/// Chooses a connection's engine by the first message of its handshake (RFC 8446, section 4.1.2).
///
/// BoringSSL gets only clients that offer TLS 1.3 with one of its groups. It lacks other groups that the JDK has, and
/// with TLS 1.2 it accepts algorithms that the JDK refuses. Validation is left to the chosen engine.
public final class ClientHello {
    private static final int RECORD_LENGTH_AT = 3;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_BYTES_MAX = 16 << 10;
    /// The message's type and length, the legacy version, and the random.
    private static final int FIXED_FIELDS_BYTES = 38;

    private static final int SUPPORTED_GROUPS = 10;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final Set<Integer> TLS_1_3 = Set.of(0x0304);
    /// P-256, P-384 and X25519.
    private static final Set<Integer> NATIVE_GROUPS = Set.of(23, 24, 29);

    private static final Set<String> JDK_GROUPS = Set.of("x448", "secp521r1");

    private ClientHello() {}

    /// Returns whether the first bytes of a connection are only a part of a handshake's first record.
    public static boolean isIncomplete(ByteBuf first) {
        if (first.getByte(first.readerIndex()) != PortAdmission.TLS_HANDSHAKE_RECORD) {
            return false;
        }
        if (first.readableBytes() < RECORD_HEADER_BYTES) {
            return true;
        }
        int length = first.getUnsignedShort(first.readerIndex() + RECORD_LENGTH_AT);
        return length <= RECORD_BYTES_MAX && first.readableBytes() < RECORD_HEADER_BYTES + length;
    }

    /// Returns a handler that passes the first record on in one piece, and then removes itself. It has no deadline.
    static ChannelHandler aggregator() {
        return new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
                if (!isIncomplete(bytes)) {
                    context.pipeline().remove(this);
                }
            }
        };
    }

    /// Returns the port's context, or its JDK variant if the client needs that. Consumes no bytes.
    public static SslContext choose(SslContext port, ByteBuf first) {
        return port instanceof TlsContext both && !suitsBoringSsl(first) ? both.jdk() : port;
    }

    /// Makes a client offer only groups that BoringSSL lacks, so that [#choose] gives it the JDK. A client whose JDK
    /// allows none of them keeps its groups.
    static void askForJdk(SSLEngine client) {
        var parameters = client.getSSLParameters();
        var groups = Stream.of(parameters.getNamedGroups())
                .filter(JDK_GROUPS::contains)
                .toArray(String[]::new);
        if (groups.length > 0) {
            parameters.setNamedGroups(groups);
            client.setSSLParameters(parameters);
        }
    }

    static boolean suitsBoringSsl(ByteBuf first) {
        try {
            var hello = longVector(first.slice().skipBytes(RECORD_LENGTH_AT)).skipBytes(FIXED_FIELDS_BYTES);
            shortVector(hello); // The session's id.
            longVector(hello); // The cipher suites: both engines have the same for TLS 1.3.
            shortVector(hello); // The compression methods.
            boolean hasVersion = false;
            boolean hasGroup = false;
            for (var extensions = longVector(hello); extensions.isReadable(); ) {
                int type = extensions.readUnsignedShort();
                var data = longVector(extensions);
                hasVersion |= type == SUPPORTED_VERSIONS && containsAny(shortVector(data), TLS_1_3);
                hasGroup |= type == SUPPORTED_GROUPS && containsAny(longVector(data), NATIVE_GROUPS);
            }
            return hasVersion && hasGroup;
        } catch (IndexOutOfBoundsException e) {
            return false; // The message is malformed, or continues in another record.
        }
    }

    private static ByteBuf shortVector(ByteBuf in) {
        return in.readSlice(in.readUnsignedByte());
    }

    private static ByteBuf longVector(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort());
    }

    private static boolean containsAny(ByteBuf codes, Set<Integer> wanted) {
        while (codes.isReadable()) {
            if (wanted.contains(codes.readUnsignedShort())) {
                return true;
            }
        }
        return false;
    }
}
