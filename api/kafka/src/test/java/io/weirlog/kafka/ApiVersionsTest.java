package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApiVersionsTest {
    private static final ApiVersion OWN =
            new ApiVersion().setApiKey(ApiKeys.API_VERSIONS.id).setMaxVersion((short) 5);

    @AutoClose
    private OpenPort port;

    @BeforeEach
    void open() throws IOException {
        port = new OpenPort();
    }

    @Test
    void tellsTheVersionsInEachOfItsOwn() throws IOException {
        try (var client = port.connect()) {
            for (int version = 0; version <= OWN.maxVersion(); version++) {
                var answer = (ApiVersionsResponse) client.ask(ApiKeys.API_VERSIONS, version, request());
                assertEquals(Errors.NONE.code(), answer.data().errorCode());
                assertEquals(OWN, answer.apiVersion(ApiKeys.API_VERSIONS.id));
            }
        }
    }

    @Test
    void sendsAClientThatExpectsAnotherNodeBackToItsBootstrapServers() throws IOException {
        try (var client = port.connect()) {
            assertEquals(
                    Errors.NONE,
                    errorFor(client, request().setClusterId("cluster").setNodeId(1)));
            assertEquals(
                    Errors.REBOOTSTRAP_REQUIRED,
                    errorFor(client, request().setClusterId("cluster").setNodeId(2)));
            assertEquals(
                    Errors.REBOOTSTRAP_REQUIRED,
                    errorFor(client, request().setClusterId("other").setNodeId(1)));
            assertEquals(Errors.INVALID_REQUEST, errorFor(client, request().setClusterId("cluster")));
            assertEquals(Errors.INVALID_REQUEST, errorFor(client, request().setNodeId(1)));
        }
    }

    private static Errors errorFor(Wire client, ApiVersionsRequestData request) throws IOException {
        return Errors.forCode(((ApiVersionsResponse) client.ask(ApiKeys.API_VERSIONS, 5, request))
                .data()
                .errorCode());
    }

    private static ApiVersionsRequestData request() {
        return new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    }

    /// A client that is newer than this broker asks again with what it is told (KIP-511).
    @Test
    void tellsThemInTheOldestFormToWhoeverAsksInAnUnknownOne() throws IOException {
        try (var client = port.connect()) {
            var future = ByteBuffer.allocate(20)
                    .putShort(ApiKeys.API_VERSIONS.id)
                    .putShort((short) 99)
                    .putInt(7);
            client.send(Wire.framed(future.clear()));
            var frame = client.readFrame();
            assertEquals(7, frame.getInt());
            var answer = ApiVersionsResponse.parse(new ByteBufferAccessor(frame), (short) 0);
            assertEquals(Errors.UNSUPPORTED_VERSION.code(), answer.data().errorCode());
            assertEquals(OWN, answer.apiVersion(ApiKeys.API_VERSIONS.id));
        }
    }
}
