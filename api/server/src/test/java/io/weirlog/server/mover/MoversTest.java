package io.weirlog.server.mover;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import org.junit.jupiter.api.extension.RegisterExtension;

class MoversTest extends MoverScenarios {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    @Override
    protected SomeQueue queue(String name) {
        return SomeQueue.create(SHARED.get(), SHARED.name(name));
    }
}
