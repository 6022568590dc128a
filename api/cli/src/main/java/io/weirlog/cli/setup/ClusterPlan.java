package io.weirlog.cli.setup;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.net.HostAndPort;
import io.weirlog.common.SafeText;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.IdentityPattern;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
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

    static final int CONTROLLERS = 3;

    /// The user may override these.
    static final Map<String, String> DEFAULTS = Map.of(
            "tls.mode", "on",
            "http.tls", "true",
            "auth.mode", "on",
            "http.records.enable", "true");

    static final Set<String> OWN_KEYS = Set.of(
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

    private static final Set<String> PLACES =
            Set.of("data.dir", "data.dirs", "archive.url", "archive.cache.dir", "auth.trail.file");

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

    /// Only a new cluster demands its own mark, because the certificates of an older one may lack it. Its nodes notice
    /// new certificates as fast as new tokens, so that the installer need not wait long for them.
    static ClusterPlan empty(String id) {
        var settings = Map.of(
                SecurityKeys.TLS_NODE_IDENTITY.name(),
                "uri:" + markOf(id),
                SecurityKeys.TLS_RELOAD_INTERVAL.name(),
                "1s");
        return new ClusterPlan(id, 0, List.of(), List.of(), settings, Map.of());
    }

    private static String markOf(String id) {
        return IdentityPattern.NODE_URI + ":" + id;
    }

    /// Returns whether the nodes refuse those of another cluster with the same authority.
    boolean demandsOwnMark() {
        return settings.getOrDefault(SecurityKeys.TLS_NODE_IDENTITY.name(), "").contains(markOf(id));
    }

    /// Returns the URIs in every node's certificate.
    List<String> marks() {
        return List.of(markOf(id), IdentityPattern.NODE_URI);
    }

    List<String> nodeNames() {
        return nodes.stream().map(Node::name).toList();
    }

    List<Node> controllers() {
        return nodes.stream().filter(Node::controller).toList();
    }

    Optional<Node> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    ClusterPlan without(List<String> removed) {
        checkKnown(removed);
        return leaving(
                nodes.stream().filter(node -> !removed.contains(node.name())).toList(), removed);
    }

    /// Gives these nodes the role of a controller, or takes it from them.
    ClusterPlan withRole(List<String> changed, boolean controller) {
        checkKnown(changed);
        return leaving(
                nodes.stream()
                        .map(node ->
                                changed.contains(node.name()) ? new Node(node.id(), node.machine(), controller) : node)
                        .toList(),
                changed);
    }

    private void checkKnown(List<String> given) {
        for (var name : given) {
            if (node(name).isEmpty()) {
                throw new IllegalArgumentException("cluster " + id + " has no node " + name);
            }
        }
    }

    private ClusterPlan leaving(List<Node> rest, List<String> changed) {
        if (!rest.isEmpty() && rest.stream().noneMatch(Node::controller)) {
            throw new IllegalArgumentException("no controller would remain without " + String.join(", ", changed));
        }
        return new ClusterPlan(id, lastNodeId, rest, names, settings, files);
    }

    /// Adds the new machines, and changes the known ones. A known node keeps its id and its roles.
    ///
    /// @param wanted the known or new nodes that are to be controllers, whatever their number
    ClusterPlan with(List<Machine> machines, List<String> wanted) {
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
        int last = lastNodeId;
        for (var machine : added) {
            all.add(new Node(++last, machine, false));
        }
        checkDistinct(all);
        var taken = all.stream().filter(node -> node.controller() || wanted.contains(node.name()));
        var controllers = controllersAmong(taken.toList(), added).stream().map(Machine::name);
        return new ClusterPlan(id, last, all, names, settings, files)
                .withRole(Stream.concat(wanted.stream(), controllers).toList(), true);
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
    private static List<Machine> controllersAmong(List<Node> taken, List<Machine> added) {
        var chosen = new ArrayList<>(taken.stream().map(Node::machine).toList());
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
            checkPlace(key, value);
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

    /// The installer reads the places line by line, to let the service write there.
    private static void checkPlace(String key, String value) {
        if (PLACES.contains(key) && value.codePoints().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(key + " has a control character: " + SafeText.quoted(value));
        }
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
        return controllers().stream()
                .map(node -> node.id() + "@" + HostAndPort.fromHost(node.name()))
                .collect(Collectors.joining(","));
    }
}
