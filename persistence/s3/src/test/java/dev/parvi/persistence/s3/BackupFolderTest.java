package dev.parvi.persistence.s3;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.backup.BackupPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

class BackupFolderTest extends BackupPlaceContract {
    @TempDir
    Path folder;

    @Override
    BackupPlace open(String path) {
        return BackupPlace.open(folder + "/" + path, ConfigFactory.empty());
    }

    @Override
    void put(String path) throws IOException {
        Files.createDirectories(folder.resolve(path).getParent());
        Files.write(folder.resolve(path), CONTENT);
    }

    @Override
    List<String> names(String path) throws IOException {
        try (var files = Files.list(folder.resolve(path))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
