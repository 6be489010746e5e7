package dev.parvi.persistence.cassandra.connection;

import com.datastax.dse.protocol.internal.DseProtocolV1ClientCodecs;
import com.datastax.dse.protocol.internal.DseProtocolV2ClientCodecs;
import com.datastax.dse.protocol.internal.ProtocolV4ClientCodecsForDse;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.session.ProgrammaticArguments;
import com.datastax.oss.driver.internal.core.context.DefaultDriverContext;
import com.datastax.oss.protocol.internal.Compressor;
import com.datastax.oss.protocol.internal.Frame;
import com.datastax.oss.protocol.internal.FrameCodec;
import com.datastax.oss.protocol.internal.PrimitiveCodec;
import com.datastax.oss.protocol.internal.ProtocolV3ClientCodecs;
import com.datastax.oss.protocol.internal.ProtocolV5ClientCodecs;
import com.datastax.oss.protocol.internal.ProtocolV6ClientCodecs;
import io.netty.buffer.ByteBuf;

/**
 * Reads each response to the end that its header names. In version 5 of the protocol, the timeout of a conditional write ends with a number of
 * contentions. The driver (4.19.4) leaves it unread, takes it for the next response, and closes the connection with all requests on it.
 */
final class WholeFrames extends FrameCodec<ByteBuf> {

    WholeFrames(PrimitiveCodec<ByteBuf> primitives, Compressor<ByteBuf> compressor) {
        super(
                primitives,
                compressor,
                new ProtocolV3ClientCodecs(),
                new ProtocolV4ClientCodecsForDse(),
                new ProtocolV5ClientCodecs(),
                new ProtocolV6ClientCodecs(),
                new DseProtocolV1ClientCodecs(),
                new DseProtocolV2ClientCodecs());
    }

    static CqlSessionBuilder sessionBuilder() {
        return new CqlSessionBuilder() {
            @Override
            protected DriverContext buildContext(DriverConfigLoader config, ProgrammaticArguments arguments) {
                return new DefaultDriverContext(config, arguments) {
                    @Override
                    protected FrameCodec<ByteBuf> buildFrameCodec() {
                        return new WholeFrames(getPrimitiveCodec(), getCompressor());
                    }
                };
            }
        };
    }

    @Override
    public Frame decode(ByteBuf source) {
        var end = source.readerIndex() + V3_ENCODED_HEADER_SIZE + decodeBodySize(source);
        var frame = super.decode(source);
        source.readerIndex(end);
        return frame;
    }
}
