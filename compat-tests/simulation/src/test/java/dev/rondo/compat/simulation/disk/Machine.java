package dev.rondo.compat.simulation.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Listener;
import dev.rondo.compat.simulation.disk.SimulatedDisk.Mount;
import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A disk with one process, which starts again after each crash. Files are text with one character for each byte. */
final class Machine {
    /** Something that happens on a machine. */
    interface Story {
        void run(Machine machine) throws IOException;
    }

    final SimulatedDisk disk;
    Mount mount;
    private Listener listener = (operation, path, bytes) -> {};

    Machine(long seed) {
        disk = new SimulatedDisk(new SplittableRandom(seed));
        start();
    }

    /** One sector for each letter. */
    static String sectors(String letters) {
        StringBuilder text = new StringBuilder();
        letters.chars().forEach(letter -> text.append(Character.toString(letter).repeat(Device.SECTOR_BYTES)));
        return text.toString();
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    void start() {
        mount = disk.mount((operation, path, bytes) -> listener.before(operation, path, bytes));
    }

    void powerCut() {
        disk.powerCut();
        start();
    }

    void listen(Listener newListener) {
        listener = newListener;
    }

    /** Runs a story while the next operation of a kind is suspended. */
    void duringNext(Operation kind, Story story) {
        listen((operation, path, bytes) -> {
            if (operation == kind) {
                listen((anyOperation, anyPath, anyBytes) -> {});
                story.run(this);
            }
        });
    }

    Path path(String name) {
        return mount.files().getPath(name);
    }

    FileChannel open(String name) throws IOException {
        return FileChannel.open(path(name), CREATE, READ, WRITE);
    }

    void write(String name, long position, String text) throws IOException {
        try (FileChannel channel = open(name)) {
            channel.write(bytes(text), position);
        }
    }

    void truncate(String name, long length) throws IOException {
        try (FileChannel channel = open(name)) {
            channel.truncate(length);
        }
    }

    void force(String name) throws IOException {
        try (FileChannel channel = FileChannel.open(path(name), READ)) {
            channel.force(true);
        }
    }

    /** Makes a file whose content and name are durable. */
    void store(String name, String text) throws IOException {
        write(name, 0, text);
        force(name);
        force(path(name).toAbsolutePath().getParent().toString());
    }

    void createDirectories(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectory(path(name));
        }
    }

    void rename(String source, String target) throws IOException {
        Files.move(path(source), path(target), ATOMIC_MOVE);
    }

    String read(String name) throws IOException {
        return Files.readString(path(name), ISO_8859_1);
    }

    /** All that exists, as in "a/ a/f=content". */
    String tree() throws IOException {
        return tree(path("/"));
    }

    static String tree(Path root) throws IOException {
        List<String> entries = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path each : paths.skip(1).sorted().toList()) {
                String rest = Files.isDirectory(each) ? "/" : "=" + Files.readString(each, ISO_8859_1);
                entries.add(root.relativize(each) + rest);
            }
        }
        return String.join(" ", entries);
    }
}
