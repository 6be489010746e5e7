package dev.parvi.entity;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A set of idempotency keys that may also contain others: a Bloom filter (Bloom 1970). It grows in layers, each with twice the size of the
 * one before (Almeida and others 2007, "Scalable Bloom filters"). About one of 250 other keys seems to be contained in each layer, and
 * more if all layers together have more than 18,000 keys.
 *
 * <p>Snapshots contain the layers, so the positions of a key must never change.
 */
final class KeyFilter {
    private static final int FIRST_BITS = 1 << 11;
    private static final int LAYERS_MAX = 7;
    private static final int BITS_OF_KEY = 4;

    private final List<BitSet> layers = new ArrayList<>(1);

    KeyFilter() {
        layers.add(new BitSet(FIRST_BITS));
    }

    /** Returns a copy of a filter from its {@link #layers}, of which there is at least one. */
    KeyFilter(List<ByteString> stored) {
        stored.forEach(layer -> layers.add(BitSet.valueOf(layer.asReadOnlyByteBuffer())));
    }

    List<ByteString> layers() {
        return layers.stream()
                .map(layer -> ByteString.copyFrom(layer.toByteArray()))
                .toList();
    }

    /** Adds the key with this {@link #hash}. */
    void add(long hash) {
        if (isFull() && layers.size() < LAYERS_MAX) layers.add(new BitSet(FIRST_BITS << layers.size()));
        var last = layers.size() - 1;
        for (var n = 0; n < BITS_OF_KEY; n++) layers.get(last).set(position(hash, n, last));
    }

    boolean mayContain(String key) {
        var hash = hash(key);
        for (var layer = 0; layer < layers.size(); layer++) if (mayContain(hash, layer)) return true;
        return false;
    }

    private boolean mayContain(long hash, int layer) {
        for (var n = 0; n < BITS_OF_KEY; n++) if (!layers.get(layer).get(position(hash, n, layer))) return false;
        return true;
    }

    /** With a quarter of the bits set, one of 256 other keys seems to be contained. */
    private boolean isFull() {
        var last = layers.size() - 1;
        return layers.get(last).cardinality() > (FIRST_BITS << last) / 4;
    }

    /** Both halves of the hash determine all positions (Kirsch and Mitzenmacher 2006). */
    private static int position(long hash, int n, int layer) {
        return ((int) hash + n * ((int) (hash >>> 32) | 1)) & ((FIRST_BITS << layer) - 1);
    }

    /** FNV-1a over the characters, and the finalizer of SplitMix64, because FNV alone hardly mixes the last characters. */
    static long hash(String key) {
        var hash = 0xcbf29ce484222325L;
        for (var i = 0; i < key.length(); i++) hash = (hash ^ key.charAt(i)) * 0x100000001b3L;
        hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
        return hash ^ (hash >>> 31);
    }
}
