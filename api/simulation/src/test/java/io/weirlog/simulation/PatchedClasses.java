package io.weirlog.simulation;

import io.weirlog.client.ClientHooks;
import io.weirlog.coordinator.delay.FewerSteps;
import io.weirlog.replication.core.Bug;
import io.weirlog.server.coordinator.FewerPartitions;
import io.weirlog.simulation.runtime.IdentityHashes;
import io.weirlog.simulation.runtime.Monitors;
import io.weirlog.simulation.runtime.Redirects;
import io.weirlog.simulation.runtime.SimChance;
import io.weirlog.simulation.runtime.SimClocks;
import io.weirlog.simulation.runtime.SimThreads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Loads the program and the simulator once more, with simulated clocks and threads, and with patches.
final class PatchedClasses extends ClassLoader {
    private static final String OURS = "io.weirlog.";
    private static final Redirects REDIRECTS = new Redirects(List.of(
            SimClocks.class,
            SimThreads.class,
            SimChance.class,
            SimHooks.class,
            SimMemberHooks.class,
            FewerSteps.class,
            FewerPartitions.class));
    /// For the Java library and the tests in virtual time, which start threads that a broker has no use for.
    private static final Redirects OF_CLIENTS = new Redirects(List.of(ClientHooks.class));

    private static final Pattern CLIENTS =
            Pattern.compile("io\\.weirlog\\.(client\\.|simulation\\.cluster\\.|server\\.mover\\.MoverScenarios).*");

    private final List<Replacement> replacements;
    private final Map<Bug, List<Patch>> patches;

    static {
        registerAsParallelCapable();
    }

    /// @param patches by the bug that they put back
    PatchedClasses(List<Replacement> replacements, Map<Bug, List<Patch>> patches) {
        super(PatchedClasses.class.getClassLoader());
        this.replacements = replacements;
        this.patches = patches;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            var known = findLoadedClass(name);
            return known == null ? define(name) : known;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (var file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            var bytes = IdentityHashes.add(REDIRECTS.apply(name, patched(name, file.readAllBytes())));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private byte[] patched(String name, byte[] original) {
        var bytes = Monitors.remove(name, original);
        if (CLIENTS.matcher(name).matches()) {
            bytes = OF_CLIENTS.apply(name, bytes);
        }
        for (var replace : replacements) {
            if (replace.target().equals(name)) {
                bytes = replace.apply(bytes);
            }
        }
        for (var ofBug : patches.entrySet()) {
            for (var patch : ofBug.getValue()) {
                if (patch.target().equals(name)) {
                    bytes = patch.apply(bytes, ofBug.getKey());
                }
            }
        }
        return bytes;
    }
}
