package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An ext4 file system in a file. {@link #cutPower} loses everything that was not forced to it. Needs Linux and root.
 * For one thread.
 */
public final class LoopDisk implements AutoCloseable {
    private static final long BYTES = 1L << 30;
    private static final long TIMEOUT_SECONDS = 60;

    /** Waits for a line, and then calls EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
    private static final String SHUT_DOWN = "import fcntl, os, struct, sys; print('ready', flush=True); "
            + "sys.stdin.readline(); folder = os.open(sys.argv[1], os.O_RDONLY); "
            + "fcntl.ioctl(folder, 0x8004587d, struct.pack('I', 2))";

    /**
     * Mounts a file through a new loop device, which is freed with the mount. {@code mount -o loop} would use the last
     * device again if a container on this machine still has a copy of its mount, and get the dead file system.
     */
    private static final String MOUNT = "device=$(losetup --find --show \"$0\") || exit; "
            + "mount -o discard \"$device\" \"$1\"; status=$?; losetup --detach \"$device\"; exit $status";

    private final Path parent;
    private final Path image;
    private final Path folder;
    private final Thread onJvmExit = new Thread(this::remove);
    private @Nullable Process shutDown;

    private LoopDisk(Path parent) {
        this.parent = parent;
        this.image = parent.resolve("image");
        this.folder = parent.resolve("disk");
    }

    /**
     * Creates and mounts an empty file system.
     *
     * @throws IOException if this machine does not allow it
     */
    public static LoopDisk create() throws IOException {
        return create(BYTES);
    }

    /** The same with a size, of which the file system takes a part for itself. */
    public static LoopDisk create(long sizeBytes) throws IOException {
        LoopDisk disk = new LoopDisk(Files.createTempDirectory("rondo-power-"));
        Runtime.getRuntime().addShutdownHook(disk.onJvmExit);
        try {
            Files.createDirectory(disk.folder);
            run("truncate", "-s", Long.toString(sizeBytes), disk.image.toString());
            run("mkfs.ext4", "-q", "-m", "0", disk.image.toString());
            disk.mount();
            return disk;
        } catch (IOException e) {
            disk.close();
            throw e;
        }
    }

    /** Where the file system is mounted. */
    public Path folder() {
        return folder;
    }

    private void mount() throws IOException {
        run("sh", "-c", MOUNT, image.toString(), folder.toString());
        String python = ChildProcessBuilder.PYTHON;
        shutDown = new ProcessBuilder(python, "-c", SHUT_DOWN, folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (shutDown.getInputStream().read() < 0) {
            throw new IOException(python + " does not run");
        }
    }

    /** Loses everything that was not forced to disk. No file can be read until {@link #restorePower}. */
    public void cutPower() throws IOException {
        if (shutDown == null) {
            throw new IOException("nothing is mounted");
        }
        try (OutputStream out = shutDown.getOutputStream()) {
            out.write('\n');
        }
        await(shutDown, "the shutdown of " + folder);
    }

    /** Mounts the file system again, which recovers it from its journal. */
    public void restorePower() throws IOException {
        run("umount", folder.toString());
        mount();
    }

    /** Leaves no room for further data, until {@link #free}. */
    public void fill() {
        try {
            // It takes what there is, and then fails.
            run("sh", "-c", "fallocate -l $1 \"$0\" || true", ballast().toString(), Long.toString(Files.size(image)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends what {@link #fill} has done. */
    public void free() {
        try {
            Files.deleteIfExists(ballast());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path ballast() {
        return folder.resolve("ballast");
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onJvmExit);
        remove();
    }

    /** Unmounts as soon as no process uses the files, which also frees the loop device. Deletes the file. */
    private void remove() {
        if (shutDown != null) {
            shutDown.destroyForcibly();
        }
        try {
            run("sh", "-c", "if mountpoint -q \"$0\"; then umount -l \"$0\"; fi", folder.toString());
            run("rm", "-rf", "--one-file-system", parent.toString());
        } catch (IOException e) {
            System.err.println(e.getMessage());
        }
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(RepositoryRoot.find().toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        await(process, List.of(command) + ": " + output.strip());
    }

    private static void await(Process process, String what) throws IOException {
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException("failed: " + what);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted: " + what, e);
        }
    }
}
