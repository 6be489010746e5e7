package dev.parvi.bench;

import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;

/** Like {@link Deposits}, with grpc-java. */
record GrpcDeposits(ManagedChannel channel, int accounts) implements IntConsumer, AutoCloseable {
    private static final Metadata.Key<String> ID = Metadata.Key.of("parvi-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final DepositRequest REQUEST =
            DepositRequest.newBuilder().setAmount(1).build();
    private static final MethodDescriptor<DepositRequest, Balance> DEPOSIT = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(REQUEST), ProtoUtils.marshaller(Balance.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("bank.v1.Account/Deposit")
            .build();

    static GrpcDeposits to(int port, int accounts) {
        return new GrpcDeposits(
                Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                        .build(),
                accounts);
    }

    @Override
    public void accept(int caller) {
        var headers = new Metadata();
        headers.put(ID, "a" + ThreadLocalRandom.current().nextInt(accounts));
        headers.put(KEY, UUID.randomUUID().toString());
        var withHeaders = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        var _ = ClientCalls.blockingUnaryCall(withHeaders, DEPOSIT, CallOptions.DEFAULT, REQUEST);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
