import java.util.List;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/// A Spring Boot program that copies a topic exactly once, until it is killed. Arguments: `bootstrap.servers`, the
/// input topic, and the output topic. The listener's container commits the copies and the offsets in one transaction.
@EnableAutoConfiguration
public final class SpringCopy {
    private final KafkaTemplate<String, String> template;

    SpringCopy(KafkaTemplate<String, String> template) {
        this.template = template;
    }

    public static void main(String[] args) {
        // The class loader of a source file is not Spring's own.
        new SpringApplicationBuilder(new DefaultResourceLoader(SpringCopy.class.getClassLoader()), SpringCopy.class)
                .properties(
                        "spring.kafka.bootstrap-servers=" + args[0],
                        "copy.input=" + args[1],
                        "spring.kafka.template.default-topic=" + args[2],
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.kafka.producer.transaction-id-prefix=copying-",
                        "spring.kafka.listener.type=batch",
                        "spring.kafka.listener.concurrency=2",
                        "spring.main.banner-mode=off",
                        "logging.level.root=warn")
                .run();
        System.out.println("started");
    }

    @KafkaListener(topics = "${copy.input}", groupId = "copying")
    void copy(List<String> values) {
        values.forEach(template::sendDefault);
    }
}
