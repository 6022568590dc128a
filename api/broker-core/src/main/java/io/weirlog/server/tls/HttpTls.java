package io.weirlog.server.tls;

import io.netty.handler.ssl.SslContext;
import io.weirlog.tls.TlsFailure;
import java.net.SocketAddress;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The TLS setup of the HTTP port.
///
/// @param context accepts clients without a certificate, so that probes get through
/// @param demandsCertificate whether the port must refuse all other requests of such clients
/// @param refusals counts and logs a refused client, given its address
/// @param admitsPlaintext counts and logs a request without TLS, and returns true in a transitional `tls.mode`
public record HttpTls(
        SslContext context,
        boolean demandsCertificate,
        BiConsumer<String, TlsFailure> refusals,
        Predicate<SocketAddress> admitsPlaintext) {}
