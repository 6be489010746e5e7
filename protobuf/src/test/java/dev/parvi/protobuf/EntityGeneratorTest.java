package dev.parvi.protobuf;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorRequest;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the generator with the descriptors that protoc created from {@code src/test/protobuf} during the build. */
final class EntityGeneratorTest {
    private static final Path DESCRIPTORS = Path.of("target", "test-descriptors.binpb");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    no_state:12              | Thing has no state message; write {state: "ThingState"} and a message of that name
                    no_event:12              | Thing has no event message; write {event: "ThingEvent"} and a message of that name
                    unknown_state:12         | the state "ThingState" is neither a message of package mistakes.unknown_state nor a full name; write message ThingState {} or correct the name; a message of another package needs its import
                    unknown_event:12         | the event "ThingEvent" is neither a message of package mistakes.unknown_event nor a full name; write message ThingEvent {} or correct the name; a message of another package needs its import
                    event_without_oneof:17   | ThingEvent has no oneof; list all events in one: oneof event { Deposited deposited = 1; }
                    event_with_two_oneofs:17 | ThingEvent has 2 oneofs; list all events in one: oneof event { Deposited deposited = 1; }
                    event_field_outside:21   | the field reason is outside of the oneof of ThingEvent; move it into the messages of the events that need it
                    event_of_a_scalar:19     | the event changed is not a message; define a message with this value as its first field
                    events_of_one_name:20    | the events new_name and newName have the same Java method, newName; rename one of them
                    streaming:14             | rpc Watch uses streams, which entities do not support; remove the keyword stream
                    unmarked_query:14        | rpc GetName is named like a query but is not marked as one; add { option idempotency_level = NO_SIDE_EFFECTS; }, or write IDEMPOTENCY_UNKNOWN there if it changes the entity
                    idempotent:15            | rpc Change is marked IDEMPOTENT, but idempotency keys make every command idempotent; remove the mark, or write NO_SIDE_EFFECTS if it changes nothing
                    cached_command:15        | rpc Change is a command, whose replies cannot be cached; remove its cache_control, or mark it NO_SIDE_EFFECTS if it changes nothing
                    unknown_caching:16       | the cache_control "public, maxage=5" of rpc Get has "maxage=5"; write directives such as "public, max-age=5, stale-while-revalidate=30"; supported are public, private, no-cache, no-store, no-transform, must-revalidate, proxy-revalidate, immutable, and with whole seconds max-age=, s-maxage=, stale-while-revalidate= and stale-if-error=
                    path_that_is_none:16     | the path "/v1/{id" of rpc Change ends too early; add the missing part, such as }
                    path_without_id:16       | the path "/v1/things" of rpc Change has no variable for the entity's id; add {thing}, or set {id_variable: "..."} in the option (parvi.v1.entity)
                    path_with_unknown_field:16 | the path "/v1/{id}/{colour}" of rpc Change has {colour}, but Request has no field colour; Request has no fields
                    path_of_a_get:16         | the path "/v1/{id}" of rpc Change is a GET, but the rpc is a command; write post, put, patch or delete, or mark the rpc NO_SIDE_EFFECTS if it changes nothing
                    path_with_wrong_body:16  | the path "/v1/{id}" of rpc Change has the body colour, which is not a field of Request; write "*" for all fields, or one of them; Request has no fields
                    one_path:15              | rpc Change and rpc CHANGE have the same path, change; rename one of them
                    unknown_time:12          | keep: "1 week" is not a time; write a number above 0 and one of the units s, m, h and d, such as "24h"
            type_not_kebab:12        | the type name "bigThing" is not in kebab-case; write lower-case words with hyphens, such as {type: "big-thing"}
                    no_java_package:10       | the file of an entity needs a Java package; write option java_package = "com.example.mistakes.no_java_package";
                    one_type:18              | the type name "thing" is already used by mistakes.one_type.Thing at mistakes/one_type.proto:12; write another one as {type: "..."}
                    one_class:12             | its class ThingEntity has the same name as that of mistakes.good.Thing at mistakes/good.proto:11; rename the service or change java_package
                    class_taken:11           | the generated class ThingEntity would replace the one that protoc writes; rename the message or the service
                    """)
    void a_mistake_is_reported_with_its_location_and_a_remedy(String place, String message) {
        var name = place.substring(0, place.indexOf(':'));
        var line = place.substring(place.indexOf(':'));

        var error = generate("mistakes/" + name + ".proto").getError();

        assertThat(error.lines()).containsExactly("1 mistake", "mistakes/" + name + ".proto" + line + ": " + message);
    }

    @Test
    void a_process_needs_run_and_its_other_rpcs_are_signals() {
        assertThat(generate("mistakes/unfit_process.proto")
                        .getError()
                        .replace("mistakes/unfit_process.proto:", "")
                        .lines())
                .containsExactly(
                        "6 mistakes",
                        "11: the process Order has no rpc Run; write rpc Run(Request) returns (Result);",
                        "12: keep: \"soon\" is not a time; write a number above 0 and one of the units s, m, h and d, such as \"24h\"",
                        "14: rpc Approve does not fit a process; it is a signal, so it returns google.protobuf.Empty",
                        "15: rpc Cancel does not fit a process; remove it, or write rpc Cancel(google.protobuf.Empty) returns (google.protobuf.Empty)",
                        "21: the option only_if_awaited does not fit rpc Run; give it to a signal of a process",
                        "24: rpc Scan has both starts_with and only_if_awaited, but a process that has not started waits for nothing; remove one of them, or declare a second signal");
    }

    @Test
    void an_alarm_needs_one_timestamp_and_a_note_needs_memory() {
        var remedy = "; name a timestamp of TwinState, as in {alarm: \"expires_at\"}";

        assertThat(generate("mistakes/unfit_twin.proto")
                        .getError()
                        .replace("mistakes/unfit_twin.proto:", "")
                        .lines())
                .containsExactly(
                        "6 mistakes",
                        "13: alarm: TwinState has no field \"due\"" + remedy,
                        "14: rpc Change is a note, but Lamp has no memory; remove the mark, or name a message as {memory: \"...\"} in the option (parvi.v1.entity)",
                        "18: alarm: \"times\" is not a single google.protobuf.Timestamp" + remedy,
                        "19: rpc Get is marked both as a note and as a query; remove one of the marks",
                        "26: alarm: \"at.seconds\" is not a single google.protobuf.Timestamp" + remedy,
                        "26: the memory \"Flow\" is neither a message of package mistakes.unfit_twin nor a full name; write message Flow {} or correct the name; a message of another package needs its import");
    }

    @Test
    void all_mistakes_are_reported_at_once_and_nothing_is_generated() {
        var response = generate("mistakes/several.proto", "mistakes/own_path.proto");

        assertThat(response.getFileList()).isEmpty();
        assertThat(response.getError().lines())
                .containsExactly(
                        "6 mistakes",
                        "mistakes/own_path.proto:14: the path /place/{id}/events is reserved; rename rpc Events",
                        "mistakes/own_path.proto:18: the path /docs is reserved; write another name as {type: \"...\"}",
                        "mistakes/several.proto:12: Thing has no event message; write {event: \"ThingEvent\"} and"
                                + " a message of that name",
                        "mistakes/several.proto:12: Thing has no state message; write {state: \"ThingState\"} and"
                                + " a message of that name",
                        "mistakes/several.proto:14: rpc Watch uses streams, which entities do not support;"
                                + " remove the keyword stream",
                        "mistakes/several.proto:15: rpc List is named like a query but is not marked as one; add {"
                                + " option idempotency_level = NO_SIDE_EFFECTS; }, or write IDEMPOTENCY_UNKNOWN there if it changes the entity");
    }

    @Test
    void a_marked_command_may_be_named_like_a_query_and_an_option_without_an_effect_gets_a_warning() {
        var warnings = new ArrayList<String>();
        var file = "mistakes/good_with_warning.proto";
        var response = EntityGenerator.generate(requestFor(descriptors(), "", file), warnings::add);

        assertThat(response.getError()).isEmpty();
        assertThat(response.getFile(0).getContent()).containsPattern(" Effect<\\S+> getOrCreate\\(");
        assertThat(warnings).singleElement().asString().startsWith(file + ":12: warning: id_variable has no effect");
    }

    @Test
    void a_file_without_entities_generates_nothing() {
        var response = generate("mistakes/common.proto");

        assertThat(response.getError()).isEmpty();
        assertThat(response.getFileList()).isEmpty();
    }

    @Test
    void an_entity_generates_a_base_class_and_a_client_in_its_java_package() {
        var response = generate("mistakes/good.proto");

        assertThat(response.getError()).isEmpty();
        assertThat(response.getFileList().stream().map(CodeGeneratorResponse.File::getName))
                .containsExactly("mistakes/good/ThingEntity.java", "mistakes/good/ThingClient.java");
        assertThat(response.getFileList())
                .allSatisfy(file -> assertThat(file.getContent())
                        .startsWith(
                                "// Generated by Parvi from mistakes/good.proto. Do not edit; change that file instead.\n")
                        .contains("@Generated("));
    }

    @Test
    void the_same_request_gives_the_same_files() {
        assertThat(generate("mistakes/good.proto")).isEqualTo(generate("mistakes/good.proto"));
        assertThat(generateParts("http-client", "mistakes/good.proto"))
                .isEqualTo(generateParts("http-client", "mistakes/good.proto"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ''                   | ThingEntity ThingClient
                    entity               | ThingEntity ThingClient
                    http-client          | ThingHttpClient
                    http-client, entity  | ThingEntity ThingClient ThingHttpClient
                    """)
    void the_option_selects_the_generated_code(String option, String classes) {
        var response = generateParts(option, "mistakes/good.proto");

        assertThat(response.getFileList().stream().map(CodeGeneratorResponse.File::getName))
                .containsExactly(Arrays.stream(classes.split(" "))
                        .map(name -> "mistakes/good/" + name + ".java")
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "entity,", "Entity"})
    void an_unknown_option_is_reported(String option) {
        var response = generateParts(option, "mistakes/good.proto");

        assertThat(response.getFileList()).isEmpty();
        assertThat(response.getError())
                .isEqualTo("the option \"" + option.replace("entity,", "")
                        + "\" is unknown; use entity, consumer or http-client, or several of them with commas");
    }

    @Test
    void an_http_client_does_not_depend_on_node_classes() {
        var client =
                generateParts("http-client", "mistakes/good.proto").getFile(0).getContent();

        assertThat(client)
                .contains("public Command<Reply> change(Request command) {")
                .contains("return parvi.command(\"good\", id, \"change\", command, Reply.getDefaultInstance());")
                .contains("public Flow.Publisher<dev.parvi.client.Event<Event>> eventsAfter(long revision)")
                .doesNotContain("dev.parvi.entity");
    }

    @Test
    void a_client_uses_the_first_custom_path() {
        var client = generateParts("http-client", "mistakes/good_paths.proto")
                .getFile(0)
                .getContent();

        assertThat(client)
                .contains(
                        "return parvi.command(new ParviClient.Path(\"POST\", \"/v1/{thing}/changes\", \"*\", \"\", \"thing\", \"thing/change\"),"
                                + " id, command, Reply.getDefaultInstance());")
                .contains(
                        "return parvi.query(new ParviClient.Path(\"GET\", \"/v1/{thing}\", \"\", \"\", \"thing\", \"thing/get\"), id, query,"
                                + " Reply.getDefaultInstance());");
    }

    @Test
    void without_a_lock_file_none_is_written(@TempDir Path folder) throws IOException {
        assertThat(generateParts("entity,lock=" + folder, "mistakes/good.proto").getError())
                .isEmpty();
        try (var files = Files.list(folder)) {
            assertThat(files).isEmpty();
        }
    }

    @Test
    void a_lock_file_gets_the_released_events_and_refuses_changes_that_would_misread_them(@TempDir Path folder)
            throws IOException {
        var lock = Files.createFile(
                Files.createDirectory(folder.resolve("mistakes")).resolve("good.proto.lock"));
        var option = "lock=" + folder;

        assertThat(generateParts(option, "mistakes/good.proto").getError()).isEmpty();
        var released = Files.readString(lock);
        assertThat(released)
                .contains("entity_type: \"good\" event_names: \"mistakes.common.Event\"")
                .contains("fields { number: 1 names: \"changed\" kind: \"message\"");
        assertThat(generateParts(option, "mistakes/good.proto").getError()).isEmpty();
        assertThat(lock).hasContent(released);

        var consumer = "consumers { name: \"mails\" class_name: \"shop.Mails\" }\n";
        Files.writeString(lock, released + consumer);
        assertThat(generateParts(option, "mistakes/good.proto").getError()).isEmpty();
        assertThat(lock).hasContent(released + consumer);

        Files.writeString(lock, released.replace("names: \"changed\"", "names: \"created\""));
        assertThat(generateParts(option, "mistakes/good.proto").getError().lines())
                .containsExactly(
                        "1 mistake",
                        "mistakes/common.proto:12: changed of mistakes.common.Event has the number 1, which belongs to created in"
                                + " stored events; use a new number or, if it was only renamed, write"
                                + " [(parvi.v1.former_field) = \"created\"]; or, if no release has had it, delete it from"
                                + " mistakes/good.proto.lock");
        assertThat(lock).content().contains("created");

        Files.writeString(lock, released, StandardCharsets.UTF_16);
        assertThat(generateParts(option, "mistakes/good.proto").getError()).isEmpty();

        Files.writeString(lock, "schemas {");
        assertThat(generateParts(option, "mistakes/good.proto").getError())
                .startsWith("The lock file cannot be used: " + lock + " is not readable: ");
    }

    @Test
    void a_lock_file_with_only_events_gets_the_commands_and_refuses_their_removal(@TempDir Path folder)
            throws IOException {
        var lock = Files.writeString(
                Files.createDirectory(folder.resolve("mistakes")).resolve("good.proto.lock"), """
                schemas {
                  entity_type: "good" event_names: "mistakes.common.Event"
                  types {
                    name: "mistakes.common.Event" file: "mistakes/common.proto"
                    fields { number: 1 names: "changed" kind: "message" type: "mistakes.common.Changed" oneof: "event" }
                  }
                }
                """);
        var option = "lock=" + folder;

        assertThat(generateParts(option, "mistakes/good.proto").getError()).isEmpty();
        var released = Files.readString(lock);
        assertThat(released)
                .contains("fields { names: \"Change\" type: \"mistakes.common.Request\" }")
                .contains("fields { names: \"Change\" type: \"mistakes.common.Reply\" }");

        Files.writeString(lock, released.replace("names: \"Change\"", "names: \"Create\""));
        assertThat(generateParts(option, "mistakes/good.proto").getError().lines())
                .containsExactly(
                        "1 mistake",
                        "mistakes/good.proto:11: the command Create is missing in mistakes.good.Thing; keep its rpc until all scheduled"
                                + " commands of this name are sent; or, if none is scheduled, delete it from mistakes/good.proto.lock");
    }

    @ParameterizedTest
    @CsvSource({"Request, requests", "Reply, replies"})
    void a_lock_file_refuses_changes_of_requests_and_replies(String message, String data, @TempDir Path folder)
            throws IOException {
        var lock = Files.createDirectory(folder.resolve("mistakes")).resolve("good.proto.lock");
        var released = """
                %s {
                  entity_type: "good"
                  types { name: "mistakes.good.Thing" fields { names: "Change" type: "Old" } }
                  types { name: "Old" fields { number: 1 names: "cents" kind: "int64" } }
                }
                """;
        Files.writeString(lock, released.formatted(data));
        var known = descriptors();
        var common = requireNonNull(known.get("mistakes/common.proto")).toBuilder();
        for (var type : common.getMessageTypeBuilderList())
            if (type.getName().equals(message))
                type.addFieldBuilder().setName("days").setNumber(1).setType(FieldDescriptorProto.Type.TYPE_INT64);
        known = new HashMap<>(known);
        known.put(common.getName(), common.build());

        assertThat(generateParts(known, "lock=" + folder, "mistakes/good.proto").getError())
                .contains("days of mistakes.common." + message + " has the number 1, which belongs to cents in stored "
                        + data);
    }

    @Test
    void a_lock_file_guards_the_replies_of_queries_only_beside_a_process(@TempDir Path folder) throws IOException {
        var lock = Files.createFile(
                Files.createDirectory(folder.resolve("mistakes")).resolve("good.proto.lock"));
        var known = new HashMap<>(descriptors());
        var good = requireNonNull(known.get("mistakes/good.proto")).toBuilder();
        var rpc = good.getService(0).getMethod(0);
        var field = good.addMessageTypeBuilder()
                .setName("Price")
                .addFieldBuilder()
                .setName("cents")
                .setNumber(1);
        good.getServiceBuilder(0)
                .getMethodBuilder(0)
                .setOutputType(".mistakes.good.Price")
                .getOptionsBuilder()
                .setIdempotencyLevel(IdempotencyLevel.NO_SIDE_EFFECTS);
        Function<FieldDescriptorProto.Type, String> errorWithType = type -> {
            field.setType(type);
            known.put(good.getName(), good.build());
            return generateParts(known, "lock=" + folder, good.getName()).getError();
        };
        assertThat(errorWithType.apply(FieldDescriptorProto.Type.TYPE_STRING)).isEmpty();
        assertThat(lock).content().doesNotContain("cents");

        good.addServiceBuilder()
                .setName("Pay")
                .addMethod(rpc.toBuilder().setName("Run"))
                .getOptionsBuilder()
                .setExtension(
                        OptionsProto.process,
                        ProcessOptions.newBuilder().setKeep("1d").build());
        assertThat(errorWithType.apply(FieldDescriptorProto.Type.TYPE_INT64)).isEmpty();
        assertThat(errorWithType.apply(FieldDescriptorProto.Type.TYPE_DOUBLE))
                .contains("cents of mistakes.good.Price was int64 and is now double");
    }

    @Test
    void a_lock_file_gets_the_state_only_with_retention_and_then_refuses_its_changes(@TempDir Path folder)
            throws IOException {
        var lock = Files.createFile(
                Files.createDirectory(folder.resolve("mistakes")).resolve("good.proto.lock"));
        var known = new HashMap<>(descriptors());
        var common = requireNonNull(known.get("mistakes/common.proto")).toBuilder();
        var field = common.getMessageTypeBuilderList().stream()
                .filter(type -> type.getName().equals("State"))
                .findFirst()
                .orElseThrow()
                .addFieldBuilder()
                .setNumber(9)
                .setType(FieldDescriptorProto.Type.TYPE_INT64);
        Function<String, String> errorWithField = name -> {
            field.setName(name);
            known.put(common.getName(), common.build());
            return generateParts(known, "lock=" + folder, "mistakes/good.proto").getError();
        };
        assertThat(errorWithField.apply("cents")).isEmpty();
        assertThat(lock).content().doesNotContain("cents");

        var good = requireNonNull(known.get("mistakes/good.proto")).toBuilder();
        var options = good.getServiceBuilder(0).getOptionsBuilder();
        options.setExtension(
                OptionsProto.entity,
                options.getExtension(OptionsProto.entity).toBuilder()
                        .setKeep("1h")
                        .build());
        known.put(good.getName(), good.build());
        assertThat(errorWithField.apply("cents")).isEmpty();
        assertThat(errorWithField.apply("days"))
                .contains("days of mistakes.common.State has the number 9, which belongs to cents in stored states");
    }

    private static CodeGeneratorResponse generate(String... files) {
        return generateParts("", files);
    }

    private static CodeGeneratorResponse generateParts(String option, String... files) {
        return generateParts(descriptors(), option, files);
    }

    private static CodeGeneratorResponse generateParts(
            Map<String, FileDescriptorProto> known, String option, String... files) {
        return EntityGenerator.generate(requestFor(known, option, files), warning -> {});
    }

    private static CodeGeneratorRequest requestFor(
            Map<String, FileDescriptorProto> known, String option, String... files) {
        var needed = new LinkedHashSet<String>();
        for (var file : files) addWithImports(file, known, needed);
        var request = CodeGeneratorRequest.newBuilder().setParameter(option);
        for (var file : files) request.addFileToGenerate(file);
        for (var name : needed) request.addProtoFile(requireNonNull(known.get(name)));
        return request.build();
    }

    private static void addWithImports(String file, Map<String, FileDescriptorProto> known, Set<String> needed) {
        var descriptor = requireNonNull(known.get(file), file);
        for (var imported : descriptor.getDependencyList()) addWithImports(imported, known, needed);
        needed.add(file);
    }

    private static Map<String, FileDescriptorProto> descriptors() {
        var registry = EntityGenerator.options();
        try (var input = Files.newInputStream(DESCRIPTORS)) {
            return FileDescriptorSet.parseFrom(input, registry).getFileList().stream()
                    .collect(Collectors.toMap(FileDescriptorProto::getName, Function.identity()));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
