package dev.parvi.runtime.management;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.parvi.core.membership.SuspectText;
import dev.parvi.protobuf.Suspect;
import dev.parvi.runtime.cluster.NodeMembership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes of the management port that list the quarantines of code, and end them. */
public final class QuarantineRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineRoutes.class);
    private static final Duration STORED_WITHIN = Duration.ofSeconds(8);

    private final NodeMembership inStore;

    public QuarantineRoutes(NodeMembership inStore) {
        this.inStore = inStore;
    }

    public void addTo(ManagementServer server) {
        server.on("GET", "/quarantine", this::list)
                .onSlow("POST", "/quarantine/end/**", request -> end(request.rest()));
    }

    private Answer list() {
        var roster = inStore.membership().roster();
        return Answer.json(200, json -> {
            json.writeArrayFieldStart("suspects");
            for (var suspect : roster.quarantines())
                write(
                        json,
                        suspect,
                        true,
                        SuspectText.quarantined(
                                suspect, inStore.quarantineLengths().of(suspect)));
            for (var suspect : roster.runningSuspects()) write(json, suspect, false, SuspectText.running(suspect));
            json.writeEndArray();
        });
    }

    private static void write(JsonGenerator json, Suspect suspect, boolean isQuarantined, String sentence)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("entity", suspect.getEntity());
        json.writeStringField("consumer", suspect.getConsumer());
        json.writeBooleanField("quarantined", isQuarantined);
        json.writeStringField(
                "since", Instant.ofEpochSecond(suspect.getTimeMillis() / 1_000).toString());
        json.writeStringField("what", sentence + ".");
        json.writeEndObject();
    }

    private Answer end(String entity) {
        var wasQuarantined = inStore.membership()
                .endQuarantine(entity)
                .completeOnTimeout(null, STORED_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (wasQuarantined == null)
            return Answer.problem(504, "outcome-unknown", "The store has not confirmed the end of the quarantine.");
        if (!wasQuarantined)
            return Answer.problem(
                    404,
                    "not-held",
                    "No code of \"" + entity + "\" is quarantined. Code that still runs ends only with its node.");
        LOG.info("An operator has ended the quarantine of {}", entity.replaceAll("\\p{Cc}", "?"));
        return Answer.json(200, json -> json.writeStringField("entity", entity));
    }
}
