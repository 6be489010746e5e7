package dev.parvi.samples.rides;

/** The requests of the tests of rides. */
final class Trips {
    /** The value of {@code rides.offer} for tests on real clocks, in which no offer may expire. */
    static final String LONG_OFFER = "1h";

    static final Position HELSINKI = position(60.17, 24.94);
    static final long FARE = 1_250;

    private Trips() {}

    static Position position(double latitude, double longitude) {
        return Position.newBuilder()
                .setLatitude(latitude)
                .setLongitude(longitude)
                .setSequence(1)
                .build();
    }

    static MoveRequest move(Position position) {
        return MoveRequest.newBuilder().setPosition(position).build();
    }

    static Trip trip(String rider) {
        return Trip.newBuilder()
                .setRider(rider)
                .setPickup(HELSINKI)
                .setFareCents(FARE)
                .build();
    }

    static AcceptRequest accept(String ride) {
        return AcceptRequest.newBuilder().setRideId(ride).build();
    }

    static FinishRequest finish(String ride) {
        return FinishRequest.newBuilder().setRideId(ride).build();
    }
}
