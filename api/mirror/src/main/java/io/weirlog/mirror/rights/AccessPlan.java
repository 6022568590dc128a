package io.weirlog.mirror.rights;

import com.google.common.hash.Hashing;
import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.UserCredentials;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which of a standby's entries follow its source (ADR 183). It is pure.
///
/// | The standby's entry | The source has none | The source has another value |
/// |---|---|---|
/// | is marked as shared in either site | it is removed | it is replaced |
/// | is another login | it stays | it stays |
/// | is another role, grant, rule or quota | it stays | it is replaced |
///
/// An entry gets its mark when both sites have it. Those of the mirror's own users are left out.
final class AccessPlan {
    private final AccessImage source;
    private final AccessImage standby;
    private final Set<String> mirrorUsers;
    private final String pair;
    private final Map<String, AccessEntry> theirs;
    private final Map<String, AccessEntry> ours;
    private final AccessSteps steps;
    /// The entries that were made in the standby, and stay.
    private final List<AccessEntry> own = new ArrayList<>();

    /// @param pair names both clusters, so that a mark says nothing about a third one
    AccessPlan(AccessView from, AccessImage standby, Set<String> mirrorUsers, String pair) {
        this.source = from.image();
        this.standby = standby;
        this.mirrorUsers = mirrorUsers;
        this.pair = pair;
        this.theirs = byName(source, true);
        this.ours = byName(standby, from.withLogins());
        this.steps = new AccessSteps(standby);
        var stale = new HashSet<>(standby.sharing().marks());
        standby.entries().forEach(entry -> stale.remove(mark(entry)));
        standby.sharing().marks().stream().filter(stale::contains).forEach(steps::forget);
        theirs.forEach(this::follow);
        removeEnded();
    }

    private Map<String, AccessEntry> byName(AccessImage image, boolean withLogins) {
        var entries = new LinkedHashMap<String, AccessEntry>();
        image.entries()
                .filter(entry -> withLogins || !entry.isLogin())
                .filter(entry ->
                        Entries.user(entry).filter(mirrorUsers::contains).isEmpty())
                .forEach(entry -> entries.put(Entries.name(entry), entry));
        return entries;
    }

    private void follow(String name, AccessEntry wanted) {
        var present = ours.get(name);
        if (present == null) {
            steps.add(wanted, mark(wanted));
        } else if (Entries.areEqual(present, wanted)) {
            if (!standby.sharing().marks().contains(mark(present))) {
                steps.share(mark(present));
            }
        } else if (!present.isLogin() || isShared(present) || isSameToken(present, wanted)) {
            steps.replace(present, mark(present), wanted, mark(wanted));
        } else {
            own.add(present);
        }
    }

    /// Somebody has registered one token in both sites, with two lifetimes.
    private boolean isSameToken(AccessEntry present, AccessEntry wanted) {
        return present instanceof AccessToken && mark(present) == mark(wanted);
    }

    private void removeEnded() {
        var removed = new ArrayList<AccessEntry>();
        ours.forEach((name, entry) -> {
            if (!theirs.containsKey(name)) {
                (isShared(entry) ? removed : own).add(entry);
            }
        });
        // A role would take the standby's own grants and rules with it.
        var usedRoles = Stream.concat(
                        own.stream().flatMap(entry -> Entries.role(entry).stream()),
                        mirrorUsers.stream().flatMap(user -> standby.roles().grantedTo(user).stream()))
                .collect(Collectors.toSet());
        removed.removeIf(entry -> entry instanceof AccessEntry.Role(var role) && usedRoles.contains(role));
        removed.forEach(entry -> steps.remove(entry, mark(entry)));
    }

    /// A former primary has no marks of its own for what the other site has copied from it.
    private boolean isShared(AccessEntry entry) {
        long mark = mark(entry);
        return standby.sharing().marks().contains(mark)
                || source.sharing().marks().contains(mark);
    }

    /// More users may read the marks than the verifiers, so only the salts tell two passwords apart.
    private long mark(AccessEntry entry) {
        var hasher = Hashing.sha256().newHasher().putString(pair + Entries.name(entry), StandardCharsets.UTF_8);
        if (entry instanceof UserCredentials user) {
            user.credentials()
                    .values()
                    .forEach(one -> hasher.putBytes(one.salt().toByteArray()));
        } else if (entry instanceof AccessToken token) {
            hasher.putBytes(token.sha256().toByteArray()).putString(token.user(), StandardCharsets.UTF_8);
        }
        return hasher.hash().asLong();
    }

    List<AccessSteps.Step> steps() {
        return steps.ordered();
    }

    /// Returns the users with a login that was made in the standby.
    List<String> ownUsers() {
        return own.stream()
                .filter(AccessEntry::isLogin)
                .flatMap(entry -> Entries.user(entry).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns a sentence for each own role, grant, rule and quota that makes the sites treat somebody differently. A
    /// user who logs in only here has no such entry, and neither has a role of only such users.
    Stream<String> surplus() {
        var locals = new HashSet<>(ownUsers());
        theirs.values().forEach(entry -> Entries.user(entry).ifPresent(locals::remove));
        locals.addAll(mirrorUsers);
        var roles = standby.roles();
        return own.stream()
                .filter(entry -> !entry.isLogin())
                .filter(entry -> !Entries.user(entry)
                        .map(Set::of)
                        .or(() -> Entries.role(entry)
                                .filter(role -> !source.roles().exists(role))
                                .map(roles::users))
                        .filter(users -> !users.isEmpty() && locals.containsAll(users))
                        .isPresent())
                .map(entry -> "only the standby has " + Entries.name(entry));
    }

    /// Returns a sentence for each difference, for a standby that can take no step. Any two sites have other tokens and
    /// salts then.
    Stream<String> differences() {
        return Stream.concat(theirs.keySet().stream(), ours.keySet().stream())
                .distinct()
                .flatMap(name -> {
                    var wanted = theirs.get(name);
                    var present = ours.get(name);
                    if (wanted instanceof AccessToken || present instanceof AccessToken) {
                        return Stream.empty();
                    }
                    if (wanted == null || present == null) {
                        return Stream.of("only the " + (wanted == null ? "standby" : "source") + " has " + name);
                    }
                    return wanted.isLogin() || wanted.equals(present) ? Stream.empty() : Stream.of(name + " differs");
                });
    }
}
