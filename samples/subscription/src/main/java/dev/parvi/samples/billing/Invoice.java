package dev.parvi.samples.billing;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.ReadEffect;

/** One paid period. */
public final class Invoice extends InvoiceEntity {
    @Override
    protected Effect<Empty> issue(Bill state, Bill bill, CommandContext context) {
        return persist(InvoiceEvent.newBuilder().setIssued(bill).build()).done();
    }

    @Override
    protected ReadEffect<Bill> get(Bill state, Empty query, CommandContext context) {
        return reply(state);
    }

    @Override
    protected Bill issued(Bill state, Bill bill) {
        return bill;
    }
}
