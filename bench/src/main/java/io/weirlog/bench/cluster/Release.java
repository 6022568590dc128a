package io.weirlog.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Another version of Weirlog, which is built in its own checkout.
///
/// @param home that checkout's `deploy/target/weirlog`
public record Release(Path home) {
    /// Only the nodes have these jars. gRPC would choose the transport epoll if it found it.
    private static final Pattern NOT_OF_CLIENT = Pattern.compile("epoll|^weirlog-(?!client|proto)");

    public Release {
        home = home.toAbsolutePath().normalize();
        if (!Files.isDirectory(home.resolve("lib"))) {
            throw new IllegalArgumentException(home + " has no folder lib");
        }
    }

    public Path checkout() {
        return home.resolve("../../..").normalize();
    }

    /// Returns the JVM option that makes [WeirlogNodes] run this version.
    public String option() {
        return "-Dweirlog.build=" + home;
    }

    /// Returns the jars of its Java client.
    public List<Path> clientJars() throws IOException {
        try (var jars = Files.list(home.resolve("lib"))) {
            return jars.filter(jar -> !NOT_OF_CLIENT
                            .matcher(String.valueOf(jar.getFileName()))
                            .find())
                    .toList();
        }
    }

    /// Returns the benchmarks' class path, with that client before this build's.
    public String classPath() throws IOException {
        return clientJars().stream().map(jar -> jar + File.pathSeparator).collect(Collectors.joining())
                + System.getProperty("java.class.path");
    }

    /// Makes all nodes, commands and clients that this process starts from now on those of the release.
    public void replaceThisBuild() throws IOException {
        System.setProperty("java.class.path", classPath());
        System.setProperty("weirlog.launcher", checkout().resolve("weirlog").toString());
    }
}
