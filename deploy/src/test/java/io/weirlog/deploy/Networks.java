package io.weirlog.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/// Numbers for the addresses and names of a test's hosts. Two JVMs may run tests at once, and never get the same one.
public final class Networks {
    private static final int COUNT = 250;
    private static final int CLAIM_PORT = 7170;

    /// A bound socket is the claim, because the system releases it however the JVM ends.
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();

    private Networks() {}

    /// Returns a number below 250 that belongs to this JVM until it ends. The search begins at the process id, to
    /// avoid the nodes that a killed run has left.
    public static synchronized int claim() {
        for (var tried = 0; tried < COUNT; tried++) {
            var number = (int) ((ProcessHandle.current().pid() + tried) % COUNT);
            if (claims(number)) {
                return number;
            }
        }
        throw new IllegalStateException("all " + COUNT + " networks are taken, " + CLAIMS.size() + " by this JVM");
    }

    private static boolean claims(int number) {
        try {
            return CLAIMS.add(new ServerSocket(CLAIM_PORT, 1, InetAddress.ofLiteral("127.70." + number + ".1")));
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
