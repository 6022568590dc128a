package io.weirlog.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Ports for what a test starts later. They lie below those that a system gives to outgoing connections: of these, any
/// could be in use by a connection before it is bound.
///
/// Several JVMs run tests at once, so each takes its ports from blocks of its own. It claims a block by binding the
/// first port, which the system releases however the JVM ends.
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int BLOCKS = 100;
    private static final int BLOCK_SIZE = 200;

    /// `weirlog dev --nodes 3` also takes the ports after the one that it is given.
    private static final int STEP = 4;

    private static final List<ServerSocket> CLAIMS = new ArrayList<>();
    private static final Queue<Integer> UNUSED = new ArrayDeque<>();

    private FreePorts() {}

    /// A port that is free on all addresses, and was not given before to any test that still runs.
    public static synchronized int next() {
        while (true) {
            if (UNUSED.isEmpty()) {
                int first = claimBlock();
                for (int offset = STEP; offset < BLOCK_SIZE; offset += STEP) {
                    UNUSED.add(first + offset);
                }
            }
            int port = UNUSED.remove();
            if (isFree(port)) {
                return port;
            }
        }
    }

    public static List<Integer> next(int count) {
        return IntStream.range(0, count).mapToObj(_ -> next()).toList();
    }

    /// Returns the first port of the block.
    private static int claimBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + ((start + i) % BLOCKS) * BLOCK_SIZE;
            if (claims(first)) {
                return first;
            }
        }
        throw new IllegalStateException("all " + BLOCKS + " blocks of ports from " + FIRST + " on are taken");
    }

    private static boolean claims(int port) {
        try {
            return CLAIMS.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (BindException inUse) {
            return false;
        } catch (IOException e) {
            throw new IllegalStateException("cannot try port " + port, e);
        }
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port)) {
            return probe.isBound();
        } catch (BindException inUse) {
            return false;
        } catch (IOException e) {
            throw new IllegalStateException("cannot try port " + port, e);
        }
    }
}
