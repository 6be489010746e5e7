package dev.parvi.persistence.cassandra;

import org.junit.jupiter.api.Order;

/** Tests clock skew between the nodes of Parvi only. */
@Order(3)
final class ClientClockSkewIT extends ClockSkewConformance {
    @Override
    ThreeCoordinators open(String keyspace, String... changes) {
        return ThreeCoordinators.open(OneNode.servers(), OneNode.emptyUrl(getClass()), CLIENTS, changes);
    }
}
