package io.weirlog.metadata.access;

/// The resources that a rule is about.
///
/// @param name a resource's name or a name prefix; a literal `*` is every name
/// @param prefix whether every name that begins with `name` is meant
public record ResourcePattern(ResourceType type, String name, boolean prefix) implements Comparable<ResourcePattern> {
    /// Stands for every name in a literal pattern.
    public static final String EVERY_NAME = "*";

    public static final String CLUSTER_NAME = "cluster";

    public static final ResourcePattern CLUSTER = literal(ResourceType.CLUSTER, CLUSTER_NAME);

    public static ResourcePattern literal(ResourceType type, String name) {
        return new ResourcePattern(type, name, false);
    }

    /// Whether this is the wildcard pattern.
    public boolean isEveryName() {
        return !prefix && name.equals(EVERY_NAME);
    }

    /// Whether the pattern matches this resource name. The caller must compare the resource type.
    public boolean matches(String resource) {
        return prefix ? resource.startsWith(name) : name.equals(resource) || isEveryName();
    }

    @Override
    public int compareTo(ResourcePattern that) {
        int byType = type.compareTo(that.type);
        int byName = byType != 0 ? byType : name.compareTo(that.name);
        return byName != 0 ? byName : Boolean.compare(prefix, that.prefix);
    }

    /// Returns text such as "topic orders", "topics orders-*", "every group", "the cluster".
    @Override
    public String toString() {
        if (type == ResourceType.CLUSTER) {
            return "the cluster";
        }
        var kind = type.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
        if (isEveryName()) {
            return "every " + kind;
        }
        return prefix ? kind + "s " + name + "*" : kind + " " + name;
    }
}
