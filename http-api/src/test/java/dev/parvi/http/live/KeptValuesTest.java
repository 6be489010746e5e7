package dev.parvi.http.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class KeptValuesTest {
    @Test
    void a_shared_value_counts_once_and_until_its_last_stream_releases_it() {
        var kept = new KeptValues(10);
        var shared = ByteString.fromString("123456");
        var equal = ByteString.fromString("123456");

        assertThat(kept.tryKeep(shared)).isTrue();
        assertThat(kept.tryKeep(shared)).isTrue();
        kept.release(shared);
        assertThat(kept.tryKeep(equal)).isFalse();
        kept.release(shared);
        assertThat(kept.tryKeep(equal)).isTrue();
    }
}
