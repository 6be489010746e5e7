package dev.parvi.samples.billing;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;

/** One paid period. */
public final class Invoice extends InvoiceEntity {
    @Override
    protected Effect<Empty> issue(Bill state, Bill bill, CommandContext context) {
        return persist(InvoiceEvent.newBuilder().setIssued(bill).build()).done();
    }

    @Override
    protected Bill issued(Bill state, Bill bill) {
        return bill;
    }
}
