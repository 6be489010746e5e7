package dev.parvi.http.admission;

import java.net.InetAddress;

/** The client of a request, as seen by the request handler. */
public interface Client {
    /** Records that the request is complete. From now on, the client waits for the node and not the node for the client. */
    void bodyArrived();

    /** Records that a streamed response has its last bytes, after which the connection can take another request. */
    default void streamEnds() {}

    /** Returns the address of the last hop, such as a proxy. */
    InetAddress address();

    /** Returns whether the node holds so many unsent responses, for any client, that it should build no further long one now. */
    default boolean isOutputFull() {
        return false;
    }

    /** Returns whether the connection has carried bytes that would make Pekko miss the end of a line in a head. */
    default boolean mayHideLineEnd() {
        return false;
    }
}
