package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxiesTest {
    private static final List<String> NETWORKS = List.of("10.1.0.0/16", "192.0.2.7", "2001:db8:1::/48");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                // the connection comes from | the header | the client
                "198.51.100.1 | 203.0.113.9                        | 198.51.100.1",
                "10.1.2.3     | 203.0.113.9                        | 203.0.113.9",
                "10.2.2.3     | 203.0.113.9                        | 10.2.2.3",
                "192.0.2.7    | 1.1.1.1, 203.0.113.9, 10.1.9.9     | 203.0.113.9",
                "10.1.2.3     | 203.0.113.9:4711                   | 203.0.113.9",
                "10.1.2.3     | 10.1.0.1                           | 10.1.0.1",
                "10.1.2.3     | 1.1.1.1, unknown                   | 10.1.2.3",
                "10.1.2.3     | 1.1.1.1, example.org               | 10.1.2.3",
                "10.1.2.3     | 1.1.1.1, 999.1.1.1                 | 10.1.2.3",
                "10.1.2.3     | 1.1.1.1, 2.2.2                     | 10.1.2.3",
                "10.1.2.3     | 1.1.1.1,                           | 10.1.2.3",
                "2001:db8:1::5| 2001:db8:2::1                      | 2001:db8:2::1",
                "2001:db8:1::5| [2001:db8:2::1]:80                 | 2001:db8:2::1",
                "10.1.2.3     | 1:2:3                              | 10.1.2.3",
            })
    void the_client_is_the_last_address_that_is_not_a_proxy(String connected, String header, String client)
            throws UnknownHostException {
        var proxies = Proxies.of(NETWORKS, "X-Forwarded-For");
        assertThat(proxies.clientOf(InetAddress.getByName(connected), header)).isEqualTo(InetAddress.getByName(client));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "for=203.0.113.9;proto=https, proto=http;For=\"10.1.0.4:80\" | 203.0.113.9",
                "for=\"[2001:db8:2::1]:4711\" | 2001:db8:2::1",
                "for=_hidden | 10.1.2.3",
                "proto=https | 10.1.2.3",
            })
    void the_standard_forwarded_header_is_supported(String header, String client) throws UnknownHostException {
        var proxies = Proxies.of(NETWORKS, "Forwarded");
        assertThat(proxies.clientOf(InetAddress.getByName("10.1.2.3"), header))
                .isEqualTo(InetAddress.getByName(client));
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy.example.org", "10.0.0.0/33", "10.0.0.0/x", "10.0.0", ""})
    void an_invalid_network_is_refused(String network) {
        assertThatThrownBy(() -> Proxies.of(List.of(network), "Forwarded")).hasMessageContaining("parvi.http.proxies");
    }

    @Test
    void an_unknown_header_is_refused() {
        assertThatThrownBy(() -> Proxies.of(List.of(), "X-Real-IP")).hasMessageContaining("parvi.http.proxies-header");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 10.0.0.1, /shop/, /shop",
        "'', 10.0.0.1, '', ''",
        "'', 192.0.2.1, /shop, ../..",
        "'', 10.0.0.1, //other.example, ../..",
        "'', 10.0.0.1, '/a,/b', ../..",
        "'', 10.0.0.1, /a/.., ../..",
        "/own, 10.0.0.1, /shop, /own"
    })
    void only_a_setting_or_a_trusted_proxy_chooses_the_prefix(
            String setting, String sender, String header, String prefix) throws Exception {
        var proxies = Proxies.of(List.of("10.0.0.0/8"), "Forwarded").withPathPrefix(setting);
        assertThat(proxies.prefixOf(InetAddress.getByName(sender), header, "/wire/w1/run"))
                .isEqualTo(prefix);
    }
}
