package io.weirlog.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.MethodFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherFactory;

/// The main class of a JVM that tests one module. Each line of its input names a tier, a class and methods. The output
/// of those tests ends with [#RESULT] and their result.
final class Worker {
    static final String RESULT = "=== result: ";

    private Worker() {}

    public static void main(String[] arguments) throws IOException {
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.setIn(InputStream.nullInputStream());
        var out = System.out;
        int exitCode = 0;
        // One session lets the classes share their nodes.
        try (var session = LauncherFactory.openSession()) {
            for (var line = requests.readLine(); line != null; line = requests.readLine()) {
                var words = line.split(" ", 3);
                var listener = new ResultListener(words[1], out);
                var request = request()
                        .selectors(selectClass(words[1]))
                        .filters(
                                TagFilter.includeTags(Tier.valueOf(words[0]).tags),
                                MethodFilter.includeMethodNamePatterns(".*#(" + words[2] + ")"));
                session.getLauncher().execute(request.build(), listener);
                out.println("\n" + RESULT
                        + listener.result(countMethods(session.getLauncher(), words[1]))
                                .line());
            }
        } catch (RuntimeException | Error e) {
            e.printStackTrace(out);
            exitCode = 1;
        }
        // Threads that a test has left behind must not keep the JVM alive.
        System.exit(exitCode);
    }

    private static int countMethods(Launcher launcher, String className) {
        return (int)
                launcher.discover(request().selectors(selectClass(className)).build())
                        .countTestIdentifiers(test -> test.getSource().orElse(null) instanceof MethodSource);
    }
}
