package dev.parvi.core.positions;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The numbers of a consumer's workers. Each of the first four reads a <i>quarter</i> of the feed's 16 slices. A {@code Division} replaces it with
 * its four <i>parts</i>, which read one slice each and have the numbers from 4 to 19. Exports contain these numbers.
 */
public final class Workers {
    private static final int SLICES = 16;
    private static final int QUARTERS = DeliveryStore.WORKERS;
    private static final int PARTS_EACH = SLICES / QUARTERS;

    private Workers() {}

    public static List<Integer> all() {
        return IntStream.range(0, QUARTERS + SLICES).boxed().toList();
    }

    public static List<Integer> quarters() {
        return IntStream.range(0, QUARTERS).boxed().toList();
    }

    public static List<Integer> partsOf(int quarter) {
        return IntStream.rangeClosed(firstSlice(quarter), lastSlice(quarter))
                .mapToObj(Workers::partOf)
                .toList();
    }

    public static boolean isPart(int worker) {
        return worker >= QUARTERS;
    }

    public static int quarterOf(int slice) {
        return slice / PARTS_EACH;
    }

    public static int partOf(int slice) {
        return QUARTERS + slice;
    }

    public static int firstSlice(int worker) {
        return isPart(worker) ? worker - QUARTERS : worker * PARTS_EACH;
    }

    public static int lastSlice(int worker) {
        return isPart(worker) ? worker - QUARTERS : (worker + 1) * PARTS_EACH - 1;
    }

    public static boolean reads(int worker, int slice) {
        return worker == (isPart(worker) ? partOf(slice) : quarterOf(slice));
    }
}
