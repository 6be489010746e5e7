package dev.parvi.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests files on a real file system, including a failing disk. */
@Tag("testkits")
final class DiskMountIT {
    private static final int BLOCK = 4_096;

    @TempDir
    Path folder = Path.of("");

    private DiskMount disk;

    @BeforeEach
    void mount() {
        assumeTrue(DiskMount.missing().isEmpty(), () -> "skipped, not passed: needs " + DiskMount.missing());
        disk = DiskMount.on(folder.resolve("disk"));
    }

    @AfterEach
    void unmount() throws IOException {
        if (disk != null) disk.close();
        assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(folder.toString());
    }

    /** Verifies the test disk: only a sync writes a file to it. */
    @Test
    void a_file_survives_a_power_loss_if_and_only_if_it_was_synced() throws IOException {
        write("synced", "old", true);
        write("overwritten", "old", true);
        write("overwritten", "new", false);
        write("unsynced", "new", false);
        assertThat(disk.folder().resolve("unsynced")).hasContent("new");
        losePower();
        assertThat(disk.folder().resolve("synced")).hasContent("old");
        assertThat(disk.folder().resolve("overwritten")).hasContent("old");
        assertThat(disk.folder().resolve("unsynced")).doesNotExist();
        write("overwritten", "new", true);
        losePower();
        assertThat(disk.folder().resolve("overwritten")).hasContent("new");
    }

    /** Bypasses the cache of the kernel, so that the data is in the cache of the disk. */
    @Test
    void cached_data_of_a_disk_survives_a_power_loss_only_after_a_sync() throws IOException {
        write("file", "old".repeat(BLOCK), true);
        writePastTheKernel("file", 'n');
        assertThat(disk.folder().resolve("file")).content().startsWith("nnn");
        losePower();
        assertThat(disk.folder().resolve("file")).content().startsWith("old");
        writePastTheKernel("file", 'n');
        write("another", "new", true);
        losePower();
        assertThat(disk.folder().resolve("file")).content().startsWith("nnn");
    }

    @Test
    void no_sync_succeeds_on_a_failing_disk() throws IOException {
        write("file", "old", true);
        disk.fail();
        assertThatIOException().isThrownBy(() -> write("file", "new", true));
        assertThat(disk.folder().resolve("file")).exists();
        disk.mend();
        assertThat(disk.folder().resolve("file")).hasContent("old");
        write("file", "new", true);
        assertThat(disk.folder().resolve("file")).hasContent("new");
    }

    @Test
    void a_full_disk_accepts_no_writes() throws IOException {
        write("file", "old", true);
        disk.fill();
        assertThatIOException().isThrownBy(() -> write("another", "new".repeat(10_000), true));
        assertThat(disk.folder().resolve("file")).hasContent("old");
        disk.clear();
        write("another", "new".repeat(10_000), true);
    }

    /** Only tests a minimum duration, which also holds on busy machines. */
    @Test
    void a_sync_on_a_slow_disk_is_delayed() throws IOException {
        var each = Duration.ofMillis(300);
        disk.slowDown(each);
        var begun = System.nanoTime();
        write("file", "new", true);
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(each.multipliedBy(2));
        disk.mend();
        assertThat(disk.folder().resolve("file")).hasContent("new");
    }

    @Test
    void the_disk_of_a_killed_process_is_removed() throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var owner = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), Owner.class.getName(), folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var lines = new BufferedReader(new InputStreamReader(owner.getInputStream(), UTF_8))) {
            var mounted = lines.readLine();
            assertThat(Files.readString(Path.of("/proc/mounts"))).contains(mounted, "parvi-disk-" + owner.pid());
            owner.destroyForcibly().waitFor();
            DiskMount.on(folder.resolve("next")).close();
            assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(mounted, "parvi-disk-" + owner.pid());
            assertThat(SystemCommand.run("losetup", "-a")).doesNotContain("parvi-disk-" + owner.pid());
        }
    }

    private void writePastTheKernel(String name, char letter) throws IOException {
        var block = ByteBuffer.allocateDirect(2 * BLOCK).alignedSlice(BLOCK).limit(BLOCK);
        while (block.hasRemaining()) block.put((byte) letter);
        var file = disk.folder().resolve(name);
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
            channel.write(block.flip());
        }
    }

    private void losePower() {
        disk.cutPower();
        disk.powerOn();
    }

    private void write(String name, String text, boolean isToBeSynced) throws IOException {
        var file = disk.folder().resolve(name);
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(text.getBytes(UTF_8)));
            if (isToBeSynced) channel.force(true);
        }
    }

    /** A process that mounts a disk, prints the path, and waits to be killed. */
    static final class Owner {
        public static void main(String[] folder) throws InterruptedException {
            var disk = DiskMount.on(Path.of(folder[0]).resolve("owned"));
            System.out.println(disk.folder());
            Thread.sleep(60_000);
            disk.close();
        }
    }
}
