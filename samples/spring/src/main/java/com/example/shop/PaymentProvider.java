package com.example.shop;

/** The payment provider. It recognises a repetition by its key, and its methods throw {@link dev.parvi.entity.StepFailed} if it declines. */
public interface PaymentProvider {
    void screen(String key, String buyer);

    void charge(String key, String purchase, String buyer, long cents);

    /** Refunds the charge with this key, or refuses it if it has yet to arrive. */
    void revoke(String charge);

    /** Returns what was charged for the purchase, if anything. A purchase is refunded once, whatever the reasons are, so it is its own key. */
    void refund(String purchase);
}
