package dev.parvi.http.exchange;

import java.util.regex.Pattern;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;

/**
 * Checks the characters of headers. Headers that Parvi does not use may have any text in UTF-8.
 *
 * <p>Pekko HTTP 1.3 takes a byte that starts a character together with the bytes that follow, even a line end. The next header then becomes part of the
 * value. If this is a Content-Length that a proxy in front has evaluated, the body is parsed as a separate request.
 */
public final class HeaderText {
    private static final Pattern USED = Pattern.compile(
            "(access-control|connect|grpc|if|parvi|sec-fetch)-.*|content-(encoding|length|type)|accept(-encoding)?|(x-)?idempotency-key"
                    + "|authorization|connection|expect|host|last-event-id|min-revision|origin|prefer|request-timeout|te|transfer-encoding|upgrade");

    private HeaderText() {}

    /**
     * Returns why the request must be refused, or an empty text.
     *
     * @param mayHideLineEnd whether Pekko may have taken a line end into a value, and trimmed it off
     */
    public static String faultOf(HttpRequest request, String principalHeader, boolean mayHideLineEnd) {
        var headers = request.headers().iterator();
        while (headers.hasNext()) {
            if (!(headers.next() instanceof RawHeader header) || isAscii(header.value())) continue;
            if (header.lowercaseName().equals(principalHeader)
                    || USED.matcher(header.lowercaseName()).matches()) return notAscii(header.name());
            if (mayHideLineEnd || header.value().chars().anyMatch(Character::isISOControl))
                return notAscii(header.name()) + ", and may not be text in UTF-8";
        }
        var type = request.entity().contentType();
        return type.mediaType().params().isEmpty() || isAscii(type.value()) ? "" : notAscii("Content-Type");
    }

    private static String notAscii(String header) {
        return "the header " + header + " contains a character that is not ASCII";
    }

    private static boolean isAscii(String value) {
        for (var i = 0; i < value.length(); i++) if (value.charAt(i) > '~') return false;
        return true;
    }
}
