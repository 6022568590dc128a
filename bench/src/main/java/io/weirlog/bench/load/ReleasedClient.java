package io.weirlog.bench.load;

import io.weirlog.bench.Turns;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Loads the benchmark's loads a second time, with the Java client of another version.
final class ReleasedClient extends URLClassLoader {
    private static final List<String> SHARED =
            List.of(Turns.class.getName(), WeirlogNodes.class.getPackageName(), "org.slf4j.");

    private ReleasedClient(List<URL> classPath) {
        super(classPath.toArray(URL[]::new), getPlatformClassLoader());
    }

    /// @param home that version's `deploy/target/weirlog`
    /// @param turns has a public constructor that takes the nodes
    static Turns connect(Path home, Class<? extends Turns> turns, WeirlogNodes nodes)
            throws IOException, ReflectiveOperationException {
        var classPath = new ArrayList<>(
                List.of(turns.getProtectionDomain().getCodeSource().getLocation()));
        try (var jars = Files.newDirectoryStream(home.resolve("lib"), "*.jar")) {
            for (var jar : jars) {
                // Only the nodes have this transport, and gRPC would choose it.
                if (!String.valueOf(jar.getFileName()).contains("epoll")) {
                    classPath.add(jar.toUri().toURL());
                }
            }
        }
        return new ReleasedClient(classPath)
                .loadClass(turns.getName())
                .asSubclass(Turns.class)
                .getConstructor(WeirlogNodes.class)
                .newInstance(nodes);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return SHARED.stream().anyMatch(name::startsWith)
                ? Turns.class.getClassLoader().loadClass(name)
                : super.findClass(name);
    }
}
