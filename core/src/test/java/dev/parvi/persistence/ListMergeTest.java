package dev.parvi.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.ListMerge.Position;
import org.junit.jupiter.api.Test;

class ListMergeTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @Test
    void a_cursor_contains_a_position() {
        var position = Position.of(KEY, 42);
        assertThat(Position.parse(position.toCursor())).isEqualTo(position);
        assertThat(position.number()).isEqualTo(42);
    }

    @Test
    void a_cursor_of_a_store_without_numbers_is_refused() {
        var other = new Position(KEY, ByteString.copyFromUtf8("a")).toCursor();
        assertThatThrownBy(() -> Position.parse(other).number()).isInstanceOf(LostCursor.class);
    }
}
