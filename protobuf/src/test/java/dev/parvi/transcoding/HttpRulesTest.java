package dev.parvi.transcoding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.parvi.transcoding.proto.LibraryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpRulesTest {
    @Test
    void an_rpc_without_an_annotation_has_no_bindings() {
        assertThat(HttpRules.isAnnotated(rpc("Library", "Plain"))).isFalse();
        assertThat(HttpRules.of(rpc("Library", "Plain"), "", false).bindings()).isEmpty();
    }

    @Test
    void a_rule_and_its_additional_ones_are_bindings_in_this_order() {
        var rules = HttpRules.of(rpc("Library", "Lend"), "", false);

        assertThat(rules.faults()).isEmpty();
        assertThat(rules.bindings())
                .extracting(Binding::toString)
                .containsExactly(
                        "POST /v1/shelves/{id}/loans",
                        "PUT /v1/shelves/{id}/books/{book.title}",
                        "PATCH /v1/shelves/{id}:lend");
        assertThat(rules.bindings()).extracting(Binding::body).containsExactly("*", "notes", "");
        assertThat(rules.bindings()).extracting(Binding::responseBody).containsExactly("", "book", "");
        assertThat(rules.bindings().get(1).pathFields()).containsExactly("book.title");
    }

    @Test
    void the_variable_of_the_id_may_have_another_name() {
        var rules = HttpRules.of(rpc("Library", "Return"), "shelf", false);

        assertThat(rules.faults()).isEmpty();
        assertThat(rules.bindings().get(0).pathFields()).containsExactly("reader");
    }

    @Test
    void the_id_is_a_field_too_if_the_request_has_one_of_its_name() {
        var rules = HttpRules.of(rpc("Library", "Return"), "reader", false);

        assertThat(rules.bindings().get(0).pathFields()).contains("reader");
    }

    @Test
    void a_query_may_be_a_get() {
        assertThat(HttpRules.of(rpc("Library", "Find"), "", true).faults()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    BadGrammar      | the path "/v1/{id" of rpc BadGrammar ends too early; add the missing part, such as }
                    NoPath          | a binding of rpc NoPath has no path; use get, post, put, patch or delete; HEAD works for every get
                    Custom          | rpc Custom has the custom HTTP method "HEAD"; use get, post, put, patch or delete; HEAD works for every get
                    Nested          | an additional binding of rpc Nested has additional bindings itself; move them to the outer rule
                    NoId            | the path "/v1/loans" of rpc NoId has no variable for the entity's id; add {id}, or set {id_variable: "..."} in the option (parvi.v1.entity)
                    LongId          | the path "/v1/{id=shelves/*}" of rpc LongId has an id of the form shelves/*, but ids cannot contain a slash; write {id}
                    NumericId       | the path of rpc NumericId puts the entity's id into parvi.transcoding.test.Numbered.id, which is not a single string; rename the field, or choose another variable with {id_variable: "..."} in the option (parvi.v1.entity)
                    UnknownField    | the path "/v1/{id}/{raeder}" of rpc UnknownField has {raeder}, but Loan has no field raeder; the fields are book, due, notes, reader
                    UnknownInside   | the path "/v1/{id}/{book.name}" of rpc UnknownInside has {book.name}, but Book has no field name; the fields are title
                    ListInPath      | the path "/v1/{id}/{notes}" of rpc ListInPath has {notes}, but parvi.transcoding.test.Loan.notes is a list or a map; use a single number, string, bool, enum or bytes field
                    MessageInPath   | the path "/v1/{id}/{book}" of rpc MessageInPath has {book}, but parvi.transcoding.test.Loan.book is a message; use a single number, string, bool, enum or bytes field
                    InsideOfAText   | the path "/v1/{id}/{reader.name}" of rpc InsideOfAText has {reader.name}, but parvi.transcoding.test.Loan.reader has no fields; use a single number, string, bool, enum or bytes field
                    InsideOfATime   | the path "/v1/{id}/{due.seconds}" of rpc InsideOfATime has {due.seconds}, but parvi.transcoding.test.Loan.due has no fields in JSON; use a single number, string, bool, enum or bytes field
                    GetOnACommand   | the path "/v1/{id}" of rpc GetOnACommand is a GET, but the rpc is a command; write post, put, patch or delete, or mark the rpc NO_SIDE_EFFECTS if it changes nothing
                    DeleteWithABody | the path "/v1/{id}" of rpc DeleteWithABody is a DELETE, which has no body; remove the body, so that its fields become query parameters, or use post
                    UnknownBody     | the path "/v1/{id}" of rpc UnknownBody has the body book.title, which is not a field of Loan; write "*" for all fields, or one of them; the fields are book, due, notes, reader
                    BodyInPath      | the path "/v1/{id}/{reader}" of rpc BodyInPath has reader in the path and as body; use it once
                    UnknownReply    | the path "/v1/{id}" of rpc UnknownReply has the response body reader, which is not a field of Receipt; the fields are book
                    """)
    void an_error_contains_the_rpc_the_path_and_a_remedy(String rpc, String fault) {
        var rules = HttpRules.of(rpc("Mistakes", rpc), "", false);

        assertThat(rules.faults()).extracting(AnnotationFault::toString).containsExactly(fault);
    }

    private static MethodDescriptor rpc(String service, String name) {
        return LibraryProto.getDescriptor().findServiceByName(service).findMethodByName(name);
    }
}
