package io.weirlog.server.http;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.security.Admission;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/// Checks the login of a request when its head has arrived. New logins may take long, so they run on `executor`.
///
/// @param plaintextMetrics `http.metrics.plaintext`
/// @param access empty while the node starts
public record HttpLogins(AuthMode mode, boolean plaintextMetrics, Supplier<Optional<AccessControl>> access) {
    /// Whether a scrape may do without TLS. Only the metrics token may, because its theft exposes nothing else.
    boolean admitsPlaintextScrape(HttpCall head) {
        return plaintextMetrics
                && !head.peer().usesTls()
                && access.get()
                        .filter(control -> control.isMetricsToken(head.authorization()))
                        .isPresent();
    }

    CompletableFuture<Admission> scrape(HttpCall head, Executor executor) {
        return mode == AuthMode.OFF
                ? open()
                : check(control -> control.admitScrape(head.client(), head.authorization()), executor);
    }

    /// Checks the login only in mode `on`. With `observe` the services record failures, which would then count twice.
    CompletableFuture<Admission> call(HttpCall head, Executor executor) {
        if (mode != AuthMode.ON) {
            return open();
        }
        return access.get()
                .flatMap(control -> control.admitKnownUser(head.client(), head.authorization()))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> check(control -> control.admitCall(head.client(), head.authorization()), executor));
    }

    private static CompletableFuture<Admission> open() {
        return CompletableFuture.completedFuture(new Admission.Open());
    }

    private CompletableFuture<Admission> check(Function<AccessControl, Admission> login, Executor executor) {
        return CompletableFuture.supplyAsync(
                () -> access.get().map(login).orElseGet(() -> new Admission.Refused(ServerProblems.starting())),
                executor);
    }
}
