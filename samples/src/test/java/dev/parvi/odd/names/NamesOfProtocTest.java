package dev.parvi.odd.names;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.client.ParviClient;
import dev.parvi.http.HttpApiServer;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.odd.names.later.Edition2024Proto.Nested;
import dev.parvi.odd.names.later.Sku;
import dev.parvi.testkit.EntityScenario;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the generated classes use the names of protoc. Compiling them is the main part of the test. */
@Tag("unit")
final class NamesOfProtocTest {
    @Test
    void a_factory_sets_the_fields_that_it_names() {
        var valued = FieldEntity.valued(Discount.FIXED, 3).getValued();
        var special = FieldEntity.special(1, 2, 3, 4, 5).getSpecial();
        var alike = FieldEntity.alike(1, 2).getAlike();
        var later = FieldEntity.later(Sku.getDefaultInstance(), Nested.Size.LARGE, Nested.getDefaultInstance());

        assertThat(valued.getDiscount1()).isEqualTo(Discount.FIXED);
        assertThat(valued.getDiscountValue2()).isEqualTo(3);
        assertThat(special.getAllFields().values()).containsExactly(1, 2, 3, 4, 5);
        assertThat(alike.getAllFields().values()).containsExactly(1, 2);
        assertThat(later.getLater().getSize()).isEqualTo(Nested.Size.LARGE);
    }

    @Test
    void an_entity_may_have_delimited_events_and_no_rpc() {
        EntityScenario.of(new Parcel())
                .given(ParcelEntity.sent("Ann", ParcelState.getDefaultInstance()), ParcelEntity.labelchanged("Bob"))
                .thenState(ParcelState.newBuilder().setLabel("Ann, Bob").build());
    }

    @Test
    void an_entity_may_be_of_edition_2024() {
        EntityScenario.of(new Modern())
                .given(ModernEntity.changed(2))
                .when("Change", ModernChange.getDefaultInstance())
                .thenState(ModernState.newBuilder().setChanges(3).build());
    }

    @Test
    void their_openapi_document_and_clients_are_complete() {
        var document = HttpApiServer.openApi(
                List.of(FieldEntity.TYPE, ParcelEntity.TYPE, ModernEntity.TYPE),
                HttpSettings.from(ConfigFactory.load()));

        assertThat(document)
                .contains("/field/{id}/yield", "/parcel/{id}/events", "/modern/{id}/change")
                .contains("odd.names.ParcelEvent.LabelChanged-public");
        try (var parvi = ParviClient.connect(URI.create("http://127.0.0.1:1"))) {
            assertThat(FieldHttpClient.of(parvi, "1").yield_(id.getDefaultInstance()))
                    .asString()
                    .startsWith("POST /field/1/yield with");
            assertThat(ParcelHttpClient.of(parvi, "1").outcome("key")).isNotNull();
        }
    }

    private static final class Parcel extends ParcelEntity {
        @Override
        protected ParcelState sent(ParcelState state, ParcelSent event) {
            return state.toBuilder().setLabel(event.getTo()).build();
        }

        @Override
        protected ParcelState labelchanged(ParcelState state, ParcelEvent.LabelChanged event) {
            return state.toBuilder()
                    .setLabel(state.getLabel() + ", " + event.getLabel())
                    .build();
        }
    }
}
