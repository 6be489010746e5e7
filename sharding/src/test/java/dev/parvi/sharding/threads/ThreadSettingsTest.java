package dev.parvi.sharding.threads;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class ThreadSettingsTest {
    @Test
    void a_pool_without_threads_is_refused_by_its_key() {
        assertThatThrownBy(() -> ThreadSettings.threadsMax(ConfigFactory.parseString("parvi.sharding.threads-max = 0")))
                .hasMessageContaining("parvi.sharding.threads-max");
    }
}
