package dev.parvi.core.delivery;

/** The rules for the ids of entities, which are the same for all senders: an entity that a consumer creates must be reachable by HTTP. */
public final class EntityIds {
    /** The default of {@code parvi.http.id-bytes-max}. */
    public static final int BYTES_MAX = 512;

    private EntityIds() {}

    /**
     * Returns why the id is invalid whatever its length, or an empty string. Slashes and backslashes are invalid even if a URL escapes them: a proxy
     * that decodes them sends the request to another entity.
     */
    public static String faultOf(String id) {
        if (id.isEmpty()) return "is empty";
        if (id.equals(".") || id.equals("..")) return "is a dot segment, which URLs cannot contain";
        for (var i = 0; i < id.length(); ) {
            var c = id.codePointAt(i);
            if (Character.isISOControl(c)) return "has a control character";
            if (c == '/' || c == '\\') return "has a slash or a backslash, which proxies may decode";
            if (c == '\uFFFD' || Character.getType(c) == Character.SURROGATE) return "is not valid UTF-8";
            i += Character.charCount(c);
        }
        return "";
    }

    /** Returns why the id is invalid, or an empty string. */
    public static String faultOf(String id, int bytesMax) {
        var fault = faultOf(id);
        return fault.isEmpty() && bytesOf(id) > bytesMax ? "is longer than " + bytesMax + " bytes" : fault;
    }

    /** Returns the length in UTF-8. */
    public static int bytesOf(String id) {
        var bytes = 0;
        for (var i = 0; i < id.length(); i++) {
            var c = id.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return bytes;
    }
}
