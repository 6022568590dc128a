package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.v1.RevokeTokenRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Changes the logins and rules of both sites, and judges them by Y16. No login or rule is made twice, so one that both
/// sites have had was copied.
final class MirrorLogins {
    /// Gets logins in both sites, which nobody changes.
    private static final String OPERATOR = "ops";

    private static final List<String> USERS = List.of("ann", "bob");

    private final MirrorSim sim;
    private final Map<MirrorSite, List<Moment>> histories = new HashMap<>();

    private record Moment(long sinceMillis, AccessImage image, List<AccessEntry> entries) {}

    MirrorLogins(MirrorSim sim) {
        this.sim = sim;
    }

    /// Makes some changes as the primary's administrator.
    void change(MirrorSite primary, Random random) {
        for (var site : List.of(primary, sim.other(primary))) {
            if (now(site).image().user(OPERATOR).isEmpty()) {
                setPassword(site, OPERATOR, random);
                createToken(site, OPERATOR, random);
            }
        }
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            var user = USERS.get(random.nextInt(USERS.size()));
            var image = now(primary).image();
            var rules = AlterRulesRequest.newBuilder();
            switch (random.nextInt(7)) {
                case 0, 1 -> setPassword(primary, user, random);
                case 2 ->
                    primary.call(
                            AccessServiceGrpc.getDeleteUserMethod(),
                            DeleteUserRequest.newBuilder().setName(user).build());
                case 3 -> createToken(primary, user, random);
                case 4 ->
                    image.tokens(user)
                            .findFirst()
                            .ifPresent(token -> primary.call(
                                    AccessServiceGrpc.getRevokeTokenMethod(),
                                    RevokeTokenRequest.newBuilder()
                                            .setId(token.id())
                                            .build()));
                default -> {
                    image.rules(user).stream().map(AccessTranslation::rule).forEach(rules::addRemove);
                    rules.addAddBuilder()
                            .setPrincipal(user)
                            .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                            .setResource(sim.newName("guarded"))
                            .setOperation(AclOperation.ACL_OPERATION_READ)
                            .setDeny(random.nextBoolean());
                    primary.call(AccessServiceGrpc.getAlterRulesMethod(), rules.build());
                }
            }
        }
    }

    private void setPassword(MirrorSite site, String user, Random random) {
        var verifier = PasswordVerifier.newBuilder()
                .setMechanism(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256)
                .setSalt(hash(random))
                .setIterations(4_096)
                .setStoredKey(hash(random))
                .setServerKey(hash(random));
        if (now(site).image().user(user).isEmpty()) {
            site.call(
                    AccessServiceGrpc.getCreateUserMethod(),
                    CreateUserRequest.newBuilder()
                            .setName(user)
                            .addVerifiers(verifier)
                            .build());
        } else {
            site.call(
                    AccessServiceGrpc.getAlterUserMethod(),
                    AlterUserRequest.newBuilder()
                            .setName(user)
                            .addVerifiers(verifier)
                            .build());
        }
    }

    private static void createToken(MirrorSite site, String user, Random random) {
        var request = CreateTokenRequest.newBuilder()
                .setUser(user)
                .setSha256(hash(random))
                .setLifetime(Duration.newBuilder().setSeconds(3_600));
        site.call(AccessServiceGrpc.getCreateTokenMethod(), request.build());
    }

    private static ByteString hash(Random random) {
        var bytes = new byte[AccessToken.HASH_BYTES];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private List<Moment> history(MirrorSite site) {
        return histories.computeIfAbsent(
                site, _ -> new ArrayList<>(List.of(new Moment(0, AccessImage.EMPTY, List.of()))));
    }

    private Moment now(MirrorSite site) {
        return history(site).getLast();
    }

    void metadataChanged(MirrorSite site) {
        var image = site.cluster.sim.metadata.latest().access();
        var before = now(site);
        if (image.equals(before.image())) {
            return;
        }
        history(site).add(new Moment(site.nowMillis(), image, image.entries().toList()));
        for (var entry : before.entries()) {
            var isOwn = (entry instanceof UserCredentials user && user.user().equals(OPERATOR))
                    || (entry instanceof AccessToken token && token.user().equals(OPERATOR));
            check(!isOwn || now(site).entries().contains(entry), "Y16: %s has lost its own %s", site, entry);
        }
    }

    /// Judges a standby by what its source has had, and has lacked, all the time since the recovery point.
    void checkpointStored(MirrorSite standby, long recoveryMillis) {
        if (standby.cluster.sim.metadata.latest().site().role() != SiteImage.Role.STANDBY) {
            return;
        }
        var source = sim.other(standby);
        var theirs = since(source, recoveryMillis);
        var ours = since(standby, recoveryMillis);
        for (var entry : now(source).entries()) {
            if (theirs.stream().allMatch(moment -> moment.entries().contains(entry)) && !has(ours, entry)) {
                var own = entry instanceof UserCredentials user
                        ? ours.stream()
                                .flatMap(moment -> moment.image().user(user.user()).stream())
                                .toList()
                        : List.<AccessEntry>of();
                check(
                        own.stream().anyMatch(password -> !has(history(source), password)),
                        "Y16: %s lacks %s",
                        standby,
                        entry);
                sim.world.count("mirror: own password kept");
            }
        }
        for (var entry : now(standby).entries()) {
            check(
                    has(theirs, entry) || !has(history(source), entry),
                    "Y16: %s still has the removed %s",
                    standby,
                    entry);
        }
    }

    private List<Moment> since(MirrorSite site, long millis) {
        var all = history(site);
        int earlier = (int)
                all.stream().filter(moment -> moment.sinceMillis() < millis).count();
        return all.subList(Math.max(0, earlier - 1), all.size());
    }

    private static boolean has(List<Moment> moments, AccessEntry entry) {
        return moments.stream().anyMatch(moment -> moment.entries().contains(entry));
    }
}
