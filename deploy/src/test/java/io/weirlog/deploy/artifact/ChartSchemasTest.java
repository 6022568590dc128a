package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The way of clients to the schema registry.
class ChartSchemasTest {
    private static List<String> ports(JsonObject object, String path, String field) {
        return Documents.objects(object, path).stream()
                .filter(port -> Documents.string(port, "name").equals("schemas"))
                .map(port -> Documents.string(port, field))
                .toList();
    }

    /// `helm upgrade --reuse-values` keeps the values of a release that knew no registry.
    @Test
    void itIsOffUnlessEnabled() {
        assertFalse(Chart.text("schemas=null", "networkPolicy.enabled=true").contains("8081"));
    }

    @Test
    void brokersServeItToClientsInside() {
        var chart = Chart.render(
                "schemas.enabled=true",
                "schemas.port=8181",
                "controllers.separate=true",
                "networkPolicy.enabled=true",
                "external.enabled=true");
        var brokers = chart.get("StatefulSet", "weirlog");
        assertEquals("8181", Chart.environment(brokers, 0, "").get("WEIRLOG_SCHEMAS_PORT"));
        assertEquals(List.of("8181"), ports(Chart.container(brokers), "ports", "containerPort"));
        assertFalse(chart.get("StatefulSet", "weirlog-controller").toString().contains("8181"));
        assertEquals(List.of("8181"), ports(chart.get("Service", "weirlog"), "spec.ports", "port"));
        assertEquals(List.of("8181"), ports(chart.get("Service", "weirlog-nodes"), "spec.ports", "port"));
        assertEquals(List.of(), ports(chart.get("Service", "weirlog-external"), "spec.ports", "port"));
        var forClients = Documents.objects(chart.get("NetworkPolicy", "weirlog"), "spec.ingress")
                .get(1);
        assertEquals(
                List.of("7171", "8181"),
                Documents.objects(forClients, "ports").stream()
                        .map(port -> Documents.string(port, "port"))
                        .toList());
    }

    @Test
    void clientsOutsideNeedAValueOfTheirOwn() {
        var chart = Chart.render(
                "schemas.enabled=true", "schemas.port=null", "schemas.external=true", "external.enabled=true");
        assertEquals(List.of("8081"), ports(chart.get("Service", "weirlog-external"), "spec.ports", "port"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        schemas.port=7180          | schemas.port is 7180, which is listeners.http.port too
        schemas.port=9092          | schemas.port is 9092, which is kafka.port too
        schemas.external=true      | schemas.external needs schemas.enabled and external.enabled
        config.schemas\\.port=8081 | config.schemas.port is set by the chart
        """)
    void whatMakesNoSenseIsRefused(String value, String named) {
        var refused = assertThrows(
                IllegalStateException.class, () -> Chart.text("schemas.enabled=true", "kafka.enabled=true", value));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }
}
