package io.weirlog.bench.load;

import io.weirlog.bench.Turns;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;

/// Loads the benchmark's loads a second time, with the Java client of another version.
final class ReleasedClient extends URLClassLoader {
    private static final List<String> SHARED =
            List.of(Turns.class.getName(), WeirlogNodes.class.getPackageName(), "org.slf4j.");

    private ReleasedClient(List<URL> classPath) {
        super(classPath.toArray(URL[]::new), getPlatformClassLoader());
    }

    /// @param turns has a public constructor that takes the nodes
    static Turns connect(Release release, Class<? extends Turns> turns, WeirlogNodes nodes)
            throws IOException, ReflectiveOperationException {
        var classPath = new ArrayList<>(
                List.of(turns.getProtectionDomain().getCodeSource().getLocation()));
        for (var jar : release.clientJars()) {
            classPath.add(jar.toUri().toURL());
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
