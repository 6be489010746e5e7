package com.example.shop;

import com.google.protobuf.Empty;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The routes of buyers. */
@RestController
class ShopController {
    private final CheckoutClient checkouts;
    private final ConcertClient concerts;
    private final EmailClient emails;
    private final Sales sales;

    ShopController(CheckoutClient checkouts, ConcertClient concerts, EmailClient emails, Sales sales) {
        this.checkouts = checkouts;
        this.concerts = concerts;
        this.emails = emails;
        this.sales = sales;
    }

    /** Answers when the purchase has ended, or with 202 after ten seconds. The buyer chooses the id, and repeats the request with it. */
    @PutMapping("/checkouts/{id}")
    CompletableFuture<TicketState> buy(@PathVariable UUID id, @RequestBody Order order, Principal buyer) {
        return checkouts.as(buyer.getName()).run(id.toString(), order);
    }

    /** Ids are never erased, so the id is a digest of the address. Call it after the buyer has confirmed the address. */
    @PutMapping("/emails/{address}")
    CompletableFuture<Empty> claim(@PathVariable String address, Principal buyer) {
        var id = UUID.nameUUIDFromBytes(address.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        return emails.as(buyer.getName()).claim(id.toString(), Empty.getDefaultInstance());
    }

    @GetMapping("/concerts/{id}")
    CompletableFuture<ConcertState> concert(@PathVariable String id) {
        return concerts.get(id, Empty.getDefaultInstance());
    }

    @GetMapping("/tickets")
    List<Sales.Sale> tickets(Principal buyer) {
        return sales.of(buyer.getName());
    }
}
