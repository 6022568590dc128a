package io.weirlog.server.grpc.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.http.HttpPort;
import io.weirlog.wire.Changes;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// No page of the console changes the cluster without the broker's plan.
class ConsolePlansTest {
    /// HTTP offers these in another form, but also exactly when it offers plans.
    private static final List<String> WITH_OWN_ROUTE = List.of("TrashService/RestoreTrash", "ProducerService/Append");

    private static String name(String method) {
        return Rpc.shortName(method).replace('.', '/');
    }

    @Test
    void everyActionHasAPlanner() throws IOException, URISyntaxException {
        var planned = PlanApi.PLANNERS.values().stream()
                .map(planner -> name(planner.method().getFullMethodName()))
                .collect(Collectors.toSet());
        var changing = RpcTable.table().stream()
                .filter(row -> row.kind() == Rpc.Kind.CHANGING)
                .map(row -> name(row.method()))
                .toList();
        var wrong = new ArrayList<String>();
        int actions = 0;
        try (var pages =
                Files.list(Path.of(HttpPort.class.getResource("console/pages").toURI()))) {
            for (var page : pages.toList()) {
                var file = page.getFileName().toString();
                var script = Files.readString(page);
                if (Pattern.compile("\\bapply:").matcher(script).find()) {
                    wrong.add(file + " carries out an action itself");
                }
                for (var call : changing.stream()
                        .filter(one -> script.contains("'" + one + "'"))
                        .toList()) {
                    actions++;
                    if (!planned.contains(call)) {
                        wrong.add(file + ": " + call + " has no planner");
                    }
                    if (script.contains("rpc('" + call + "'")) {
                        wrong.add(file + " calls " + call + " without a plan");
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
        assertTrue(actions > 25, actions + " actions");
    }

    /// Otherwise a plan would offer a call over HTTP that the port withholds.
    @Test
    void httpOffersEachPlannedCallAsItOffersPlans() {
        for (var planner : PlanApi.PLANNERS.values()) {
            var name = name(planner.method().getFullMethodName());
            var http = RpcTable.row(planner.method()).orElseThrow().http();
            assertTrue(http == Rpc.Http.WHEN_ENABLED || WITH_OWN_ROUTE.contains(name), name);
            // The console derives the field from the call's name.
            var field = Changes.of(Changes.prototype(planner.method()))
                    .getCallCase()
                    .name()
                    .replace("_", "");
            assertEquals(name.substring(name.indexOf('/') + 1).toUpperCase(Locale.ROOT), field);
        }
    }
}
