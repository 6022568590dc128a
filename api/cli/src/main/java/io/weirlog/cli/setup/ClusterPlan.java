package io.weirlog.cli.setup;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.net.HostAndPort;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All that `cluster init` was told about a cluster, from which each bundle follows. Its methods throw
/// `IllegalArgumentException` for a change that they refuse.
///
/// @param lastNodeId the highest id so far. A removed node's id is never given out again
/// @param names further names in every certificate
/// @param settings keys for all nodes
/// @param files as in a [Bundle], for all nodes
record ClusterPlan(
        String id,
        int lastNodeId,
        List<Node> nodes,
        List<String> names,
        Map<String, String> settings,
        Map<String, String> files) {
    static final String FORMAT = "weirlog cluster 1";

    private static final int CONTROLLERS = 3;

    /// The user may override these.
    private static final Map<String, String> DEFAULTS = Map.of(
            "cluster.defaults", "safe",
            "tls.mode", "on",
            "http.tls", "true",
            "auth.mode", "on",
            "http.records.enable", "true");

    private static final Set<String> OWN_KEYS = Set.of(
            "cluster.id",
            "node.id",
            "roles",
            "controller.quorum",
            "broker.rack",
            "client.advertised.host",
            "tls.ca",
            "tls.certificate",
            "tls.key",
            "auth.admin.token.file",
            "auth.metrics.token.file");

    /// @param hosts the first is advertised, and the others are only in the certificate
    record Machine(List<String> hosts, String rack) {
        Machine {
            hosts = List.copyOf(hosts);
            Objects.requireNonNull(rack);
        }

        String name() {
            return hosts.getFirst();
        }
    }

    record Node(int id, Machine machine, boolean controller) {
        Node {
            Objects.requireNonNull(machine);
        }

        String name() {
            return machine.name();
        }

        String roles() {
            return controller ? "broker,controller" : "broker";
        }
    }

    ClusterPlan {
        Objects.requireNonNull(id);
        nodes = List.copyOf(nodes);
        names = List.copyOf(names);
        settings = ImmutableSortedMap.copyOf(settings);
        files = ImmutableSortedMap.copyOf(files);
    }

    static ClusterPlan empty(String id) {
        return new ClusterPlan(id, 0, List.of(), List.of(), Map.of(), Map.of());
    }

    Optional<Node> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    ClusterPlan without(List<String> removed) {
        for (var name : removed) {
            if (node(name).isEmpty()) {
                throw new IllegalArgumentException("cluster " + id + " has no node " + name);
            }
        }
        var rest = nodes.stream().filter(node -> !removed.contains(node.name())).toList();
        if (!rest.isEmpty() && rest.stream().noneMatch(Node::controller)) {
            throw new IllegalArgumentException("no controller would remain without " + String.join(", ", removed));
        }
        return new ClusterPlan(id, lastNodeId, rest, names, settings, files);
    }

    /// Adds the new machines, and changes the known ones. A known node keeps its id and its roles.
    ClusterPlan with(List<Machine> machines) {
        var given = new TreeMap<String, Machine>();
        for (var machine : machines) {
            if (given.put(machine.name(), machine) != null) {
                throw new IllegalArgumentException(machine.name() + " is given twice");
            }
        }
        var all = new ArrayList<Node>();
        nodes.forEach(node ->
                all.add(new Node(node.id(), given.getOrDefault(node.name(), node.machine()), node.controller())));
        var added = machines.stream().filter(one -> node(one.name()).isEmpty()).toList();
        var controllers = controllersAmong(all, added);
        int last = lastNodeId;
        for (var machine : added) {
            all.add(new Node(++last, machine, controllers.contains(machine)));
        }
        checkDistinct(all);
        return new ClusterPlan(id, last, all, names, settings, files);
    }

    /// DNS ignores case, and so do some file systems. There two such names would share their key's file.
    private static void checkDistinct(List<Node> nodes) {
        var taken = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        taken.put(CertificateFolder.AUTHORITY, "the authority's name " + CertificateFolder.AUTHORITY);
        for (var node : nodes) {
            var other = taken.put(node.name(), node.name());
            if (other != null) {
                throw new IllegalArgumentException(node.name() + " differs from " + other + " only in case");
            }
        }
    }

    /// Fills the quorum's free places, first from racks that have no controller yet.
    private static List<Machine> controllersAmong(List<Node> known, List<Machine> added) {
        var chosen = new ArrayList<>(
                known.stream().filter(Node::controller).map(Node::machine).toList());
        for (var machine : added) {
            if (chosen.stream().noneMatch(other -> other.rack().equals(machine.rack()))) {
                chosen.add(machine);
            }
        }
        return Stream.concat(chosen.stream(), added.stream())
                .distinct()
                .limit(CONTROLLERS)
                .toList();
    }

    ClusterPlan withNames(List<String> more) {
        var all = Stream.concat(names.stream(), more.stream()).distinct().toList();
        return new ClusterPlan(id, lastNodeId, nodes, all, settings, files);
    }

    /// Sets keys and files for all nodes. An empty value removes the key.
    ClusterPlan withKeys(Map<String, String> newSettings, Map<String, String> newFiles) {
        var allSettings = new TreeMap<>(settings);
        var allFiles = new TreeMap<>(files);
        newSettings.forEach((key, value) -> {
            checkSettable(key);
            checkAbsolute(key, value);
            allFiles.remove(key);
            allSettings.put(key, value);
        });
        newFiles.forEach((key, content) -> {
            checkSettable(key);
            allSettings.remove(key);
            allFiles.put(key, content);
        });
        allSettings.values().removeIf(String::isEmpty);
        return new ClusterPlan(id, lastNodeId, nodes, names, allSettings, allFiles);
    }

    private static void checkSettable(String key) {
        if (OWN_KEYS.contains(key)) {
            throw new IllegalArgumentException("cluster init sets " + key + " itself");
        }
    }

    private static void checkAbsolute(String key, String value) {
        boolean isPlace = key.equals(ArchiveKeys.ARCHIVE_URL.name()) || key.equals(NodeKeys.DATA_DIR.name());
        if (isPlace && !value.isEmpty() && !value.startsWith("/") && !value.contains("://")) {
            throw new IllegalArgumentException(key + " must be an absolute path on the nodes, not " + value);
        }
    }

    /// Returns the names in a node's certificate.
    List<String> hostsOf(Node node) {
        return Stream.concat(node.machine().hosts().stream(), names.stream()).toList();
    }

    /// @param secrets the node's certificates, key and tokens, as the files of a [Bundle]
    Bundle bundleOf(Node node, Map<String, String> secrets) {
        var own = new TreeMap<>(DEFAULTS);
        own.putAll(settings);
        own.put("cluster.id", id);
        own.put("node.id", Integer.toString(node.id()));
        own.put("roles", node.roles());
        own.put("broker.rack", node.machine().rack());
        own.put("client.advertised.host", node.name());
        own.put("controller.quorum", quorum());
        var all = new TreeMap<>(files);
        all.putAll(secrets);
        return new Bundle(own, all);
    }

    /// `HostAndPort` puts an IPv6 address into brackets.
    private String quorum() {
        return nodes.stream()
                .filter(Node::controller)
                .map(node -> node.id() + "@" + HostAndPort.fromHost(node.name()))
                .collect(Collectors.joining(","));
    }
}
