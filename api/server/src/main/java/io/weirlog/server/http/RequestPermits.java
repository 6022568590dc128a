package io.weirlog.server.http;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.security.Admission;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Bounds the JSON calls in flight, and with them the memory of their unparsed bodies. Thread-safe.
///
/// A user gets a permit while more are free than the user holds. So nobody holds more than half of what the others
/// leave. Anonymous clients of a node that demands logins have a few permits of their own.
final class RequestPermits {
    static final int REQUESTS_MAX = 32;
    static final int ANONYMOUS_REQUESTS_MAX = 8;

    private final Map<String, Integer> held = new HashMap<>();
    private final Function<HttpRefusal, HttpAnswer> errors;
    private int taken;
    private int anonymous;

    RequestPermits(Function<HttpRefusal, HttpAnswer> errors) {
        this.errors = errors;
    }

    synchronized HttpService.Entry enter(Admission admission) {
        return switch (admission) {
            case Admission.Refused(var problem) -> new HttpService.Refusal(errors.apply(new HttpRefusal(problem)));
            case Admission.Open() -> take(Optional.empty());
            case Admission.User(var name) -> take(Optional.of(name));
            case Admission.Anonymous() -> takeAnonymous();
        };
    }

    private HttpService.Entry take(Optional<String> user) {
        if (taken == REQUESTS_MAX) {
            return full(REQUESTS_MAX + " requests over HTTP at a time");
        }
        int own = user.map(held::get).orElse(0);
        if (own >= REQUESTS_MAX - taken) {
            return full("one user's share of " + REQUESTS_MAX + " requests over HTTP at a time");
        }
        taken++;
        user.ifPresent(name -> held.put(name, own + 1));
        return new HttpService.Room(true, user, () -> giveBack(user));
    }

    private synchronized void giveBack(Optional<String> user) {
        taken--;
        user.ifPresent(name -> held.computeIfPresent(name, (_, own) -> own == 1 ? null : Integer.valueOf(own - 1)));
    }

    private HttpService.Entry takeAnonymous() {
        if (anonymous == ANONYMOUS_REQUESTS_MAX) {
            return full(ANONYMOUS_REQUESTS_MAX + " requests over HTTP at a time without a login");
        }
        anonymous++;
        return new HttpService.Room(true, Optional.empty(), this::giveBackAnonymous);
    }

    private synchronized void giveBackAnonymous() {
        anonymous--;
    }

    private HttpService.Entry full(String limit) {
        return new HttpService.Refusal(errors.apply(new HttpRefusal(ServerProblems.overloaded(limit))));
    }
}
