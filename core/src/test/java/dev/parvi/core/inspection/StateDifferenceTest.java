package dev.parvi.core.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.StringValue;
import org.junit.jupiter.api.Test;

class StateDifferenceTest {
    @Test
    void bytes_are_compared_by_their_content() {
        assertThat(StateDifference.between(bytes("ff"), bytes("ff"))).isEmpty();
        assertThat(StateDifference.between(bytes("ff"), bytes("fe"))).contains("value");
        assertThat(StateDifference.between(StringValue.of("a"), bytes("61"))).isEmpty();
    }

    private static BytesValue bytes(String hex) {
        return BytesValue.of(ByteString.fromHex(hex));
    }
}
