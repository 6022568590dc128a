package com.example.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.junit.WeirlogExtension;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Status;

/// The program of `docs/guides/client.md#spring-boot`, as a whole.
@Timeout(120)
class ShopTest {
    @RegisterExtension
    static final WeirlogExtension broker = WeirlogExtension.create();

    @SpringBootApplication
    static class Shop {}

    @Test
    @Tag("slow")
    void anOrderPassesThroughBothKindsOfClients() {
        for (var topic : List.of("orders", "parcels", "mails")) {
            broker.client().admin().createTopic(NewTopic.named(topic));
        }
        var shop = new SpringApplicationBuilder(Shop.class)
                .properties(
                        "weirlog.brokers=" + broker.address(),
                        "spring.kafka.bootstrap-servers=" + broker.kafkaAddress(),
                        "spring.kafka.consumer.auto-offset-reset=earliest")
                .run();
        try (shop) {
            shop.getBean(Producer.class).send("orders", "ann", "two books").join();
            var mail = broker.awaitRecords("mails", 1).get(0);
            assertEquals("on its way: parcel with two books", mail.valueText().orElseThrow());
            var health = shop.getBean(WeirlogHealthIndicator.class).health();
            assertEquals(Status.UP, health.getStatus(), health.toString());
        }
        assertFalse(shop.getBeanFactory().containsSingleton("weirlogClient"));
        // The group has committed what it dealt with.
        var committed = broker.client().groups().committed("shipping");
        assertEquals(1, committed.values().iterator().next().nextOffset());
    }
}
