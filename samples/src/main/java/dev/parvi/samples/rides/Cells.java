package dev.parvi.samples.rides;

import ch.hsr.geohash.GeoHash;
import dev.parvi.entity.Rejection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Divides the earth into cells of at most five by five kilometres, with a library of this project. */
final class Cells {
    private static final int CHARACTERS = 5;

    private Cells() {}

    /** Returns what is wrong with the position in a request. */
    static Optional<Rejection> faultOf(Position position) {
        if (!(Math.abs(position.getLatitude()) <= 90)) return fault("latitude", "latitude must be -90 to 90");
        if (!(Math.abs(position.getLongitude()) <= 180)) return fault("longitude", "longitude must be -180 to 180");
        return position.getSequence() < 1 ? fault("sequence", "sequence starts at 1") : Optional.empty();
    }

    private static Optional<Rejection> fault(String field, String message) {
        return Optional.of(Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "position." + field, message));
    }

    static String of(Position position) {
        return hash(position).toBase32();
    }

    /** Returns the cell of the position, and the eight around it. */
    static List<String> around(Position position) {
        var cell = hash(position);
        return Stream.concat(Stream.of(cell), Stream.of(cell.getAdjacent()))
                .map(GeoHash::toBase32)
                .toList();
    }

    private static GeoHash hash(Position position) {
        return GeoHash.withCharacterPrecision(position.getLatitude(), position.getLongitude(), CHARACTERS);
    }
}
