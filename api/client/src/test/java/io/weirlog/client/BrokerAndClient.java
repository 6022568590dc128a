package io.weirlog.client;

import org.junit.jupiter.api.AfterEach;

/// The base of tests that need a broker of their own and a client with the default settings.
abstract class BrokerAndClient {
    final InMemoryBroker broker = InMemoryBroker.start();
    final WeirlogClient client = WeirlogClient.connect(broker.address());

    @AfterEach
    void close() {
        broker.release();
        client.close();
        broker.close();
    }
}
