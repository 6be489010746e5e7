package dev.parvi.persistence.cassandra.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.internal.core.protocol.ByteBufPrimitiveCodec;
import com.datastax.oss.protocol.internal.Compressor;
import com.datastax.oss.protocol.internal.response.error.WriteTimeout;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** {@link ContentionIT} gets such responses from a server. */
final class WholeFramesTest {
    /** The header, and then the code, the message, the consistency, two counts of replicas, the type CAS and three contentions. */
    private static final String TIMEOUT = "85 00 0007 00 00000017 00001100 0000 0009 00000000 00000002 0003434153 0003";

    @Test
    void the_response_after_the_timeout_of_a_conditional_write_is_read() {
        var codec = new WholeFrames(new ByteBufPrimitiveCodec(UnpooledByteBufAllocator.DEFAULT), Compressor.none());
        var bytes = Unpooled.wrappedBuffer(
                HexFormat.of().parseHex(TIMEOUT.replace(" ", "").repeat(2)));

        assertThat(codec.decode(bytes).message).isInstanceOf(WriteTimeout.class);
        assertThat(codec.decode(bytes).streamId).isEqualTo(7);
        assertThat(bytes.isReadable()).isFalse();
    }
}
