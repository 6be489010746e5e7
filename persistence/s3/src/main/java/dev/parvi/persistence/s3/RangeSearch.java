package dev.parvi.persistence.s3;

import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.BackupPlace.Range;
import java.io.IOException;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;

/** Finds the first and the last file of a backup. S3 lists in ascending order only, so the last one takes a binary search. */
record RangeSearch(S3Connection connection, S3Location location) {
    private static final long NUMBER_MAX = BackupPlace.NUMBER_MAX;
    private static final int PAGE_KEYS = 100;
    private static final int STEP_FACTOR = 16;

    /** Asks for one key, so that the server does not pass the delete markers behind it. */
    Optional<Long> first() throws IOException {
        var page = after(0, 1);
        return page.isEmpty() ? Optional.empty() : Optional.of(page.numbers().getMin());
    }

    Optional<Range> find(long above) throws IOException {
        var page = after(above, PAGE_KEYS);
        if (page.isEmpty()) return Optional.empty();
        var first = page.numbers().getMin();
        // The file `low` exists, and none above `high`. Growing steps find a close upper bound first.
        var low = page.numbers().getMax();
        var high = page.isLast() ? low : NUMBER_MAX;
        for (long step = PAGE_KEYS; low < high; step = Math.min(step * STEP_FACTOR, NUMBER_MAX)) {
            var middle = low + Math.min(step, (high - low) / 2);
            page = after(middle, PAGE_KEYS);
            if (!page.isEmpty()) low = page.numbers().getMax();
            if (page.isLast()) high = page.isEmpty() ? middle : low;
        }
        return Optional.of(new Range(first, low));
    }

    /** Returns the next files above a number, past any pages with other names only. */
    private Page after(long number, int keysMax) throws IOException {
        var request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(location.prefix())
                .delimiter("/")
                .startAfter(location.key(BackupPlace.nameOf(number)))
                .maxKeys(keysMax)
                .build();
        var end = location.key(BackupPlace.nameOf(NUMBER_MAX));
        return connection.call(client -> {
            var numbers = new LongSummaryStatistics();
            for (var listed : client.listObjectsV2Paginator(request)) {
                for (var object : listed.contents()) {
                    if (object.key().compareTo(end) > 0) return new Page(numbers, true);
                    var name = BackupPlace.NAME.matcher(
                            object.key().substring(location.prefix().length()));
                    if (name.matches()) numbers.accept(Long.parseLong(name.group(1)));
                }
                if (listed.commonPrefixes().stream()
                        .anyMatch(folder -> folder.prefix().compareTo(end) > 0)) break;
                if (numbers.getCount() == 0) continue;
                // A server that ignores start-after would make the search endless.
                if (numbers.getMin() <= number) throw SdkClientException.create("The server ignores start-after");
                return new Page(numbers, !Boolean.TRUE.equals(listed.isTruncated()));
            }
            return new Page(numbers, true);
        });
    }

    /** Only the last page can be empty. */
    private record Page(LongSummaryStatistics numbers, boolean isLast) {
        boolean isEmpty() {
            return numbers.getCount() == 0;
        }
    }
}
