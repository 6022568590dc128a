package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.WeirlogClient;
import java.io.IOException;

/// The step `controller list`, with which the runbooks about controllers verify their result.
public final class ControllerList {
    private ControllerList() {}

    /// Waits until the list shows three voting controllers. An election decides which of them is active.
    public static void awaitThree(Operator operator, WeirlogClient client) throws IOException {
        await(
                "three controllers vote",
                () -> client.controllers().describe().controllers().stream()
                                .filter(one -> !one.joining())
                                .count()
                        == 3);
        operator.varying("term \\d+, committed up to \\d+ of \\d+")
                .varying("(?<= {2})(active|voter) .*")
                .awaitStep("controller list", "active");
    }
}
