package io.weirlog.client;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.DnsNameResolverProvider;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/// Supplies the name resolver and the load balancer that every channel needs.
///
/// gRPC finds them through service files that have the same names in several of its jars. A program's merged jar often
/// keeps only one file of each name.
final class GrpcProviders {
    private GrpcProviders() {}

    /// Registers gRPC's defaults where they are missing, and leaves a program's own providers in place.
    static synchronized void registerMissing() {
        var resolvers = NameResolverRegistry.getDefaultRegistry();
        if (resolvers.getProviderForScheme("dns") == null) {
            resolvers.register(new DnsNameResolverProvider());
        }
        var balancers = LoadBalancerRegistry.getDefaultRegistry();
        if (balancers.getProvider("pick_first") == null) {
            balancers.register(new PickFirstLoadBalancerProvider());
        }
    }
}
