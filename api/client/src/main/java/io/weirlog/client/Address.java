package io.weirlog.client;

import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A broker's address, written `host:port` or `[ipv6]:port`. The port defaults to 7171.
record Address(String host, int port) {
    private static final int DEFAULT_PORT = 7171;
    private static final Pattern PORT_ALONE = Pattern.compile("[1-9]\\d{0,4}");
    private static final Pattern FORM =
            Pattern.compile("(\\[(?<ipv6>[0-9a-fA-F:.]+(%\\w+)?)]|(?<host>[^:\\[\\]/\\s]+))(:(?<port>\\d{1,5}))?");

    static Optional<Address> tryParse(String text) {
        var matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        var host = Optional.ofNullable(matcher.group("ipv6")).or(() -> Optional.ofNullable(matcher.group("host")));
        var port = Optional.ofNullable(matcher.group("port"))
                .map(Integer::parseInt)
                .orElse(DEFAULT_PORT);
        return port < 1 || port > 65_535 ? Optional.empty() : host.map(name -> new Address(name, port));
    }

    /// @throws IllegalArgumentException if the address is malformed
    static Address parse(String text) {
        return tryParse(text).orElseThrow(() -> malformed(text));
    }

    static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "\"" + text + "\" is no broker address: write host:port, such as 127.0.0.1:7171");
    }

    /// Returns whether a port was taken for the host, which then lies in the unreachable network 0.0.0.0/8.
    boolean isPortAlone() {
        return PORT_ALONE.matcher(host).matches();
    }

    /// Parses addresses that are separated by commas, and skips empty entries.
    ///
    /// @throws IllegalArgumentException if an address is malformed, or if there is none
    static List<Address> parseList(String text) {
        var entries = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
        return (entries.isEmpty() ? List.of("") : entries)
                .stream().map(Address::parse).toList();
    }

    /// Returns a channel builder for this address. gRPC rejects nonstandard host names, such as Docker's with an
    /// underscore, so those are resolved here for each new channel. An unresolvable name gives an unreachable
    /// channel.
    NettyChannelBuilder channel() {
        GrpcProviders.registerMissing();
        try {
            return NettyChannelBuilder.forAddress(host, port);
        } catch (IllegalArgumentException odd) {
            return NettyChannelBuilder.forAddress(resolved());
        }
    }

    private InetSocketAddress resolved() {
        try {
            // Strip the host name, which gRPC would reject.
            return new InetSocketAddress(
                    InetAddress.getByAddress(InetAddress.getByName(host).getAddress()), port);
        } catch (UnknownHostException e) {
            return InetSocketAddress.createUnresolved("unknown.invalid", port);
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
