package dev.parvi.persistence.cassandra;

/** Tests clock skew between the nodes of Parvi only. */
final class ClientClockSkewIT extends ClockSkewConformance {
    @Override
    ThreeCoordinators open(String keyspace, String... changes) {
        return ThreeCoordinators.open(OneNode.servers(), OneNode.emptyUrl(getClass()), CLIENTS, changes);
    }
}
