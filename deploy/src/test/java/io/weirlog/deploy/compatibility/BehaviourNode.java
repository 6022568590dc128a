package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.metadata.core.Feature;
import io.weirlog.v1.CompatibilityLevel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/// Starts a cluster of one node for [BehaviourPrograms].
@FunctionalInterface
interface BehaviourNode {
    String HOST = "127.94.20.1";
    String ADDRESS = HOST + ":7171";
    String REGISTRY = "schemas.port=0";

    /// Returns when the node serves at [#ADDRESS].
    ///
    /// @param settings those that the programs need, `key=value`
    AutoCloseable start(Path emptyFolder, List<String> settings) throws Exception;

    /// A new cluster of a release.
    static BehaviourNode of(Released release) throws InterruptedException {
        var prefix = release.prefix();
        return (folder, settings) -> {
            var servers = new ServerProcesses(folder, 1, _ -> HOST, _ -> prefix, settings);
            try {
                servers.startAll();
                return servers;
            } catch (AssertionError | InterruptedException e) {
                servers.close();
                throw e;
            }
        };
    }

    /// A new cluster of this version, with further settings.
    static BehaviourNode today(List<String> further) {
        return (folder, settings) -> {
            var all = new ArrayList<>(settings);
            all.addAll(further);
            var nodes = new NodesInProcess(folder, 1, _ -> HOST, all);
            nodes.awaitAddresses();
            return nodes;
        };
    }

    /// This version on the kept data of a release, without their cordon, their registry's compatibility level, and the
    /// settings that change defaults.
    ///
    /// @param raised whether the feature level is raised, or stays that of the release
    static BehaviourNode upgraded(Released release, boolean raised) {
        return (folder, settings) -> {
            Archives.unpack(release.kept().resolve("nodes-1.zip"), folder);
            boolean archived = Feature.ARCHIVE.isIn(release.featureLevel());
            var node = today(archived ? List.of("archive.url=" + folder.resolve("archive")) : List.of())
                    .start(folder, settings);
            try (var session = new AdminSession(List.of(ADDRESS))) {
                var disks = session.client().disks();
                disks.cordonedBrokers().forEach(disks::uncordon);
                if (Feature.SCHEMAS.isIn(release.featureLevel()) && settings.contains(REGISTRY)) {
                    session.client().schemas().setLevel("", CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED);
                }
                if (Feature.SAFE_DEFAULTS.isIn(release.featureLevel())) {
                    session.client().settings().unset(KeptDefaults.SETTINGS.keySet());
                    session.client().settings().unset(KeptTrash.SETTINGS.keySet());
                }
                if (raised) {
                    session.client().admin().upgradeCluster(OptionalInt.empty(), false);
                }
                return node;
            } catch (RuntimeException e) {
                node.close();
                throw e;
            }
        };
    }
}
