package io.weirlog.deploy.installed;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Lets clients in the test's JVM find the machines of [SystemdHosts] by the names in their certificates.
public final class HostNames extends InetAddressResolverProvider {
    /// A name keeps its address for the life of the JVM, because the JVM and gRPC cache their lookups.
    private static final Map<String, String> ADDRESSES = new ConcurrentHashMap<>();

    static void add(String name, String address) {
        ADDRESSES.put(name, address);
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        var builtIn = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String name, LookupPolicy policy) throws UnknownHostException {
                var address = ADDRESSES.get(name);
                return address == null
                        ? builtIn.lookupByName(name, policy)
                        : Stream.of(InetAddress.getByAddress(
                                name, InetAddress.ofLiteral(address).getAddress()));
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return builtIn.lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return "the names of the test's machines";
    }
}
