package com.example.shop;

import com.google.protobuf.Empty;
import java.security.Principal;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The routes of organizers. */
@RestController
@RequestMapping("/office")
class OfficeController {
    private final ConcertClient concerts;
    private final TicketClient tickets;
    private final Sales sales;

    OfficeController(ConcertClient concerts, TicketClient tickets, Sales sales) {
        this.tickets = tickets;
        this.concerts = concerts;
        this.sales = sales;
    }

    @PostMapping("/concerts/{id}")
    ConcertState announce(
            @PathVariable String id,
            @RequestHeader("Idempotency-Key") String key,
            @RequestBody Announced concert,
            Principal user) {
        return concerts.as(user.getName()).withKey(key).blocking().announce(id, concert);
    }

    @PostMapping("/concerts/{id}/call-off")
    ConcertState callOff(@PathVariable String id, Principal user) {
        return concerts.as(user.getName()).blocking().callOff(id, Empty.getDefaultInstance());
    }

    /** Counts in the index, so a ticket is included as soon as it is issued. */
    @GetMapping("/concerts/{id}/tickets")
    long issued(@PathVariable String id) {
        return tickets.list().where("concert", id).totals().join().count();
    }

    @GetMapping("/revenues")
    List<Sales.Revenue> revenues() {
        return sales.revenues();
    }
}
