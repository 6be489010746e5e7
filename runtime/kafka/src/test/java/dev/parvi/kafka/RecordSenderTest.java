package dev.parvi.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class RecordSenderTest {
    @Test
    void the_reason_of_a_dead_letter_names_a_specific_exception() {
        var failure = catchThrowable(() -> Long.valueOf("garbage"));

        assertThat(RecordSender.reason(new CompletionException(failure))).contains("NumberFormatException", "garbage");
        assertThat(RecordSender.reason(new IllegalArgumentException("the record has no key")))
                .isEqualTo("the record has no key");
    }
}
