package dev.parvi.persistence.s3;

import com.typesafe.config.Config;
import dev.parvi.core.backup.BackupPlace;

/** Opens backups at {@code s3://BUCKET/PATH}. */
public final class S3Provider implements BackupPlace.Provider {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupPlace open(String url, Config config) {
        return new S3Place(S3Location.parse(url), S3Settings.from(config));
    }
}
