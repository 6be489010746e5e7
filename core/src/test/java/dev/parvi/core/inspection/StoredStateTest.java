package dev.parvi.core.inspection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.schema.SchemaCheck;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.KeyTimes;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.EntityOptions;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OptionsProto;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Tests releases of a type whose state is stored in checkpoints. */
@NullMarked
final class StoredStateTest {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final CommandPipeline.Limits LIMITS = new CommandPipeline.Limits(2, Duration.ofDays(1));

    private final EventStore store = new InMemoryStore();

    @Test
    void a_state_may_change_freely_until_its_type_has_retention() {
        assertThat(start(type("", 1))).isEmpty();
        assertThat(start(type("1h", 2))).isEmpty();

        assertThat(start(type("1h", 3))).singleElement().satisfies(problem -> {
            assertThat(problem.data()).isEqualTo("Stored states");
            assertThat(problem.what()).contains("total of test.State has changed its number from 2 to 3");
        });
        assertThat(start(type("", 3))).as("after the option is removed").hasSize(1);
        assertThat(start(type("", 2))).isEmpty();
        assertThat(new SchemaCheck(store, List.of(type("", 2))).unserved()).isEmpty();
    }

    @Test
    void a_type_cannot_lose_its_retention_once_all_nodes_have_had_it() {
        var forever = type("forever", 1);
        start(forever);
        assertThat(start(type("", 1))).isEmpty();

        RetentionPass.of(new RetentionPass.Setting(
                        new StoreAdapter(store),
                        command -> new CompletableFuture<>(),
                        forever,
                        forever.retention(),
                        () -> START))
                .get(0)
                .step()
                .join();

        assertThat(start(type("", 1)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.what()).contains("write keep: \"forever\""));
    }

    @Test
    void changed_code_gives_a_truncated_entity_the_state_of_its_twin_also_without_the_option() {
        var first = new Adder(type("8s", 1), 1);
        var live = CommandPipeline.of(first, "a", LIMITS);
        var events = new ArrayList<EventRecord>();
        for (var millis : List.of(0, 100, 1_000, 1_100)) {
            var command = new EntityCommand(
                    first.type(),
                    "a",
                    first.type().methods().get(0),
                    Empty.getDefaultInstance(),
                    "",
                    false,
                    -1,
                    Instant.MAX,
                    "",
                    "");
            events.addAll(((CommandPipeline.Decision.Append) live.decide(command, START.plusMillis(millis))).events());
        }
        assertThat(events).extracting(EventRecord::hasCheckpoint).containsExactly(false, false, true, false);

        for (var keep : List.of("8s", ""))
            for (var from : List.of(0, 2)) {
                var replayed = CommandPipeline.of(new Adder(type(keep, 1), 10), "a", LIMITS);
                for (var n = from; n < events.size(); n++) replayed.replay(events.get(n), n + 1);
                assertThat(total(replayed.state())).isEqualTo(3 + 10);
            }
        assertThatThrownBy(() -> CommandPipeline.of(first, "a", LIMITS).replay(events.get(3), 4))
                .hasMessage("event 4 follows event 0");
    }

    @Test
    void a_type_without_retention_stores_nothing_new() {
        var plain = new Adder(type("", 1), 1);
        var live = CommandPipeline.of(plain, "a", LIMITS);
        for (var days = 0; days < 3; days++) {
            var now = START.plus(Duration.ofDays(days));
            var command = new EntityCommand(
                    plain.type(),
                    "a",
                    plain.type().methods().get(0),
                    Empty.getDefaultInstance(),
                    KeyTimes.newKey(now),
                    false,
                    -1,
                    Instant.MAX,
                    "",
                    "");
            var event = ((CommandPipeline.Decision.Append) live.decide(command, now))
                    .events()
                    .get(0);

            assertThat(event.hasCheckpoint()).isFalse();
            assertThat(event.getOutcome().getKeyMillis()).isZero();
        }
        assertThat(live.snapshot().hasCheckpoints()).isFalse();
    }

    private List<SchemaCheck.Problem> start(EntityType<?, ?> type) {
        var check = new SchemaCheck(store, List.of(type));
        var problems = check.problems();
        if (problems.isEmpty()) check.record();
        return problems;
    }

    private static EntityType<Message, Message> type(String keep, int numberOfTotal) {
        var file = FileDescriptorProto.newBuilder()
                .setName("test.proto")
                .setPackage("test")
                .setSyntax("proto3");
        file.addMessageTypeBuilder()
                .setName("State")
                .addFieldBuilder()
                .setName("total")
                .setNumber(numberOfTotal)
                .setType(FieldDescriptorProto.Type.TYPE_INT32);
        file.addServiceBuilder()
                .setName("Adder")
                .getOptionsBuilder()
                .setExtension(
                        OptionsProto.entity,
                        EntityOptions.newBuilder().setKeep(keep).build());
        try {
            var built = FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
            var empty = Empty.getDefaultInstance();
            return EntityType.of(
                    "adder",
                    built.getServices().get(0),
                    DynamicMessage.getDefaultInstance(built.getMessageTypes().get(0)),
                    empty,
                    List.of(new EntityType.Method(0, "Add", "add", false, empty, empty)));
        } catch (DescriptorValidationException invalid) {
            throw new IllegalStateException(invalid);
        }
    }

    private static int total(Message state) {
        return (int) state.getField(state.getDescriptorForType().getFields().get(0));
    }

    /** Each event adds the step. */
    private static final class Adder extends Entity<Message, Message> {
        private final EntityType<Message, Message> type;
        private final int step;

        Adder(EntityType<Message, Message> type, int step) {
            this.type = type;
            this.step = step;
        }

        @Override
        public EntityType<Message, Message> type() {
            return type;
        }

        @Override
        protected Effect<?> decide(EntityType.Method method, Message state, Message request, CommandContext context) {
            return persist(List.of(request)).done();
        }

        @Override
        protected Message apply(Message state, Message event) {
            return state.toBuilder()
                    .setField(state.getDescriptorForType().getFields().get(0), total(state) + step)
                    .build();
        }
    }
}
