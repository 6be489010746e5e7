package dev.parvi.http.server;

import org.apache.pekko.util.ByteString;

/**
 * Searches the bytes of a connection for an incomplete UTF-8 character that swallows a line end, with only white space up to the next one. Pekko trims
 * both off the value of a header, so the request does not show that the end of its head was missed. A binary body can have the same bytes, and is then the last of its connection.
 */
final class SwallowedLineEnds {
    private int missingBytes;
    private boolean isSwallowed;
    private volatile boolean isFound;

    void scan(ByteString bytes) {
        for (var buffer : bytes.getByteBuffers()) while (buffer.hasRemaining()) scan(buffer.get() & 0xFF);
    }

    private void scan(int next) {
        if (next > ' ') isSwallowed = false;
        else if (isSwallowed && next == '\n') isFound = true;
        else if (missingBytes > 0 && (next == '\r' || next == '\n')) isSwallowed = true;
        missingBytes = Math.max(missingBytes - 1, next < 0xC0 ? 0 : next < 0xE0 ? 1 : next < 0xF0 ? 2 : 3);
    }

    boolean isFound() {
        return isFound;
    }
}
