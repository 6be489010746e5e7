package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.proto.DepositRequest;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the same requests through each entrance. The path of the rpc puts the id of the entity into the field {@code note}. */
final class EntrancesIT {
    private static final EntityType<?, ?> JAR = Tills.of("Jar");
    private static final EntityType.Method DEPOSIT = JAR.methods().get(0);
    private static final TestHttpServer SERVER = new TestHttpServer("", List.of(JAR));
    private static final ExternalMessages MESSAGES =
            new ExternalMessages(List.of(JAR), HttpSettings.from(ConfigFactory.load()));
    private static final String RPC = "/parvi.http.test.Jar/Deposit";
    private static final String REFUSED = "refused";

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @ParameterizedTest
    @CsvSource({
        "ann, ann, ann",
        "ann, '', ann",
        "zoë, '', zoë",
        "ann, bob, refused",
        "ann, Ann, refused",
        "a/b, '', refused"
    })
    void the_field_is_filled_and_compared(String id, String field, String received) throws Exception {
        var request = DepositRequest.newBuilder().setAmount(1).setNote(field).build();
        var json = ("{\"amount\": 1, \"note\": \"" + field + "\"}").getBytes(StandardCharsets.UTF_8);
        var binary = request.toByteArray();
        var frame = ByteBuffer.allocate(5 + binary.length)
                .put((byte) 0)
                .putInt(binary.length)
                .put(binary)
                .array();
        var encoded = URLEncoder.encode(id, StandardCharsets.UTF_8);

        assertThat(post("/v1/jars/" + encoded + "/deposits", encoded, "application/json", json))
                .as("HTTP")
                .isEqualTo(received);
        assertThat(post(RPC, encoded, "application/json", json)).as("Connect").isEqualTo(received);
        assertThat(post(RPC, encoded, "application/grpc-web", frame)).as("gRPC").isEqualTo(received);
        assertThat(ofRecord(id, json, ExternalMessages.Format.JSON))
                .as("Kafka with JSON")
                .isEqualTo(received);
        assertThat(ofRecord(id, binary, ExternalMessages.Format.PROTOBUF))
                .as("Kafka with protobuf")
                .isEqualTo(received);
        assertThat(ofApplication(id, request)).as("the application's client").isEqualTo(received);
    }

    private static String post(String path, String id, String type, byte[] body) throws Exception {
        SERVER.entities.forgetAttempts();
        SERVER.http.send(
                HttpRequest.newBuilder(SERVER.uri(path))
                        .headers("Content-Type", type, "parvi-id", id)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
        return received();
    }

    private static String ofApplication(String id, DepositRequest request) {
        SERVER.entities.forgetAttempts();
        new LocalClient(
                        SERVER.system,
                        List.of(JAR),
                        SERVER.entities,
                        new WalletHistory(SERVER.entities)::awaitChange,
                        HttpSettings.from(ConfigFactory.load()))
                .ask(new EntityCommand(
                        JAR,
                        id,
                        DEPOSIT,
                        request,
                        "",
                        false,
                        EntityCommand.ANY_REVISION,
                        Instant.now().plusSeconds(60),
                        "",
                        ""))
                .join();
        return received();
    }

    private static String received() {
        return SERVER.entities.attempts().stream()
                .map(command -> ((DepositRequest) command.request()).getNote())
                .findFirst()
                .orElse(REFUSED);
    }

    private static String ofRecord(String key, byte[] value, ExternalMessages.Format format) {
        try {
            return ((DepositRequest) MESSAGES.request(JAR, DEPOSIT, value, format, read -> key)).getNote();
        } catch (IllegalArgumentException refused) {
            return REFUSED;
        }
    }
}
