package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.RequestContext.Closed;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Remembers the last connection of each member, and tells the member's coordinator when the client closes it. It does
/// nothing without `group.disconnect.removal.enable`. Thread-safe.
public final class MemberConnections {
    /// The memory for the members of one connection. Those heard longest ago are forgotten, and keep their sessions.
    private static final int CONNECTION_BYTES_MAX = 8 << 10;

    private static final int MEMBER_BYTES = 200;

    private final BooleanSupplier isEnabled;
    private final Consumer<GroupRequest.Disconnected> coordinators;
    private final IdentityHashMap<CompletableFuture<Closed>, Connection> connections = new IdentityHashMap<>();
    private final Map<Key, Connection> latest = new HashMap<>();

    private record Key(GroupId group, MemberId member) {
        int bytes() {
            return MEMBER_BYTES + group.value().length() + member.value().length();
        }
    }

    private static final class Connection {
        /// The heartbeat interval of each member, in the order in which they were last heard.
        final LinkedHashMap<Key, OptionalInt> members = new LinkedHashMap<>();
        int bytes;
    }

    MemberConnections(BooleanSupplier isEnabled, Consumer<GroupRequest.Disconnected> coordinators) {
        this.isEnabled = isEnabled;
        this.coordinators = coordinators;
    }

    public static MemberConnections of(ServedBroker broker) {
        var groups = new GroupCalls(
                broker.entries().groups(),
                broker.topics(),
                broker.dependencies().executor());
        return new MemberConnections(
                () -> broker.liveConfig().get(NodeKeys.GROUP_DISCONNECT_REMOVAL_ENABLE), disconnected -> {
                    // A lost report only leaves the member its session timeout.
                    var _ = groups.ask(disconnected);
                });
    }

    /// Notes a member's request. Call it after the coordinator has got the request, which would undo an earlier report.
    ///
    /// @param heartbeatMillis see [GroupRequest.Disconnected]
    void heard(GroupId group, MemberId member, OptionalInt heartbeatMillis, RequestContext context) {
        heard(group, member, heartbeatMillis, context.connection().closed());
    }

    void heard(GroupId group, MemberId member, OptionalInt heartbeatMillis, CompletableFuture<Closed> closed) {
        if (isEnabled.getAsBoolean() && add(new Key(group, member), heartbeatMillis, closed)) {
            var _ = closed.thenAccept(how -> {
                var members = remove(closed);
                if (how == Closed.DISCONNECTED && isEnabled.getAsBoolean()) {
                    members.forEach(coordinators);
                }
            });
        }
    }

    /// Returns whether the connection is new.
    private synchronized boolean add(Key key, OptionalInt heartbeatMillis, CompletableFuture<Closed> closed) {
        var isNew = !connections.containsKey(closed);
        var connection = connections.computeIfAbsent(closed, _ -> new Connection());
        forget(key);
        latest.put(key, connection);
        connection.members.put(key, heartbeatMillis);
        connection.bytes += key.bytes();
        while (connection.bytes > CONNECTION_BYTES_MAX) {
            forget(connection.members.firstEntry().getKey());
        }
        return isNew;
    }

    private void forget(Key key) {
        var connection = latest.remove(key);
        if (connection != null) {
            connection.members.remove(key);
            connection.bytes -= key.bytes();
        }
    }

    private synchronized List<GroupRequest.Disconnected> remove(CompletableFuture<Closed> closed) {
        var members = new ArrayList<GroupRequest.Disconnected>();
        var connection = connections.remove(closed);
        if (connection != null) {
            connection.members.forEach((key, heartbeatMillis) -> {
                latest.remove(key);
                members.add(new GroupRequest.Disconnected(key.group(), key.member(), heartbeatMillis));
            });
        }
        return members;
    }
}
