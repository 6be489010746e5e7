package dev.parvi.samples.carts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.testkit.ConsumerScenario;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CartStepsTest {
    private static final Instant THEN = Instant.parse("2024-05-01T10:00:00Z");

    private final List<String> orders = new ArrayList<>();
    private final ConsumerScenario<CartEvent> scenario = ConsumerScenario.of(
                    new CartSteps(Duration.ofHours(1), (key, cart) -> orders.add(cart)), "c")
            .deliveringOnce()
            .at(THEN);

    @Test
    void an_imported_cart_keeps_its_deadline() {
        scenario.whenImported(Cart.added("tea", 1))
                .thenScheduled(
                        THEN.plusSeconds(3_600),
                        client -> CartClient.of(client).expire("c", Empty.getDefaultInstance()));
    }

    @Test
    void only_a_checkout_after_the_move_is_ordered() {
        scenario.whenImported(Cart.added("tea", 1))
                .whenImported(Cart.checkedOut())
                .thenNothingScheduled();
        assertThat(orders).isEmpty();
        scenario.when(Cart.checkedOut());
        assertThat(orders).containsExactly("c");
    }
}
