package dev.parvi.persistence.s3;

import dev.parvi.core.copy.TransferFailure;
import java.util.regex.Pattern;

/** A bucket, and the prefix of a backup's keys. The prefix is empty or ends with a slash. */
record S3Location(String bucket, String prefix) {
    private static final Pattern URL = Pattern.compile("(?i:s3)://(\\w[\\w.-]{2,254})(?:/([^?\\p{Cntrl}]*))?");

    /** Takes the path literally, as the AWS command line does. Failures omit the URL, which may contain a password. */
    static S3Location parse(String url) {
        var parts = URL.matcher(url);
        if (!parts.matches())
            throw new TransferFailure(
                    "The location of a backup in S3 is s3://BUCKET/PATH, without credentials, a port or a query; "
                            + S3Settings.ENDPOINT + " selects the server");
        if (parts.group(1).endsWith("--x-s3"))
            throw new TransferFailure(
                    "A directory bucket cannot keep a backup, because it does not list its files in order");
        var path = parts.group(2) == null ? "" : parts.group(2).replaceFirst("/+$", "");
        if (path.isEmpty()) return new S3Location(parts.group(1), "");
        // Servers and proxies differ in whether they normalize such paths.
        for (var segment : path.split("/"))
            if (segment.matches("\\.{0,2}"))
                throw new TransferFailure("The path of a backup in S3 must not contain //, /./ or /../");
        return new S3Location(parts.group(1), path + "/");
    }

    String key(String name) {
        return prefix + name;
    }

    @Override
    public String toString() {
        return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
    }
}
