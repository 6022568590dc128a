package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Asks one broker for schemas by id and for `/healthz`, in turn, one request at a time over open connections.
final class SchemaLookups {
    static final String PROBE = "/healthz";
    static final String LOOKUP = "/schemas/ids/N";

    private static final int CACHED_MAX = 1_000;
    private static final int FIRSTS_PER_ROUND = 100;

    private final int httpPort;
    private final int schemasPort;
    private final List<Integer> cached;
    private final List<Integer> unasked;
    private int nextCached;
    private int nextUnasked;

    /// @param ids at least two, for which the broker was never asked
    SchemaLookups(int httpPort, int schemasPort, List<Integer> ids) {
        this.httpPort = httpPort;
        this.schemasPort = schemasPort;
        var shuffled = new ArrayList<>(ids);
        Collections.shuffle(shuffled, new Random(ids.size()));
        int split = Math.min(CACHED_MAX, ids.size() / 2);
        this.cached = shuffled.subList(0, split);
        this.unasked = shuffled.subList(split, ids.size());
    }

    /// Adds a round's medians for ids that the broker has cached, once a warm-up has asked for all of them.
    void addCached(String row, int requests, Figures figures) throws IOException {
        add(row, cached, nextCached, requests, figures);
        nextCached += requests;
    }

    /// Adds a round's medians for ids that the broker must fetch, or nothing if too few of them are left.
    void addFirst(String row, Figures figures) throws IOException {
        if (nextUnasked + FIRSTS_PER_ROUND <= unasked.size()) {
            add(row, unasked, nextUnasked, FIRSTS_PER_ROUND, figures);
            nextUnasked += FIRSTS_PER_ROUND;
        }
    }

    private void add(String row, List<Integer> ids, int from, int requests, Figures figures) throws IOException {
        var probes = new long[requests];
        var lookups = new long[requests];
        for (int i = 0; i < requests; i++) {
            probes[i] = nanos(httpPort, PROBE, "");
            lookups[i] = nanos(schemasPort, "/schemas/ids/" + ids.get((from + i) % ids.size()), "\"schema\"");
        }
        figures.add(row, PROBE, medianMicros(probes));
        figures.add(row, LOOKUP, medianMicros(lookups));
    }

    /// This client uses only the calling thread, so it adds less to both figures than the JDK's newer one.
    private static long nanos(int port, String path, String expected) throws IOException {
        var url = URI.create("http://127.0.0.1:" + port + path).toURL();
        long beganNanos = System.nanoTime();
        var connection = url.openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(60_000);
        try (var body = connection.getInputStream()) {
            var bytes = body.readAllBytes();
            long nanos = System.nanoTime() - beganNanos;
            if (!new String(bytes, StandardCharsets.UTF_8).contains(expected)) {
                throw new IOException("the answer of " + url + " lacks " + expected);
            }
            return nanos;
        }
    }

    private static double medianMicros(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e3;
    }
}
