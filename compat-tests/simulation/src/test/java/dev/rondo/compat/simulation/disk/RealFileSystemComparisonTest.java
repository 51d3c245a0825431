package dev.rondo.compat.simulation.disk;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real file system is the model: the same calls must give the same results and the same types of exception. */
class RealFileSystemComparisonTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "a/a", "a/b", "b/a", "a/a/a", "a/../c");
    private static final List<String> TEXTS = List.of(
            "", "/", ".", "..", "a", "ab", "/a", "a//b/", "/a/b", "/a/b/c", "../a", "a/./b/..", "/..", "b/../..");

    private interface Call<T> {
        Object on(T subject) throws IOException;
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final Machine machine = new Machine(1);

    private static <T> String result(Call<T> call, T subject) {
        try {
            return String.valueOf(call.on(subject));
        } catch (IOException | RuntimeException e) {
            return e.getClass().getName();
        }
    }

    private static <T> void assertAlike(Call<T> call, T real, T simulated, String context) {
        assertEquals(result(call, real), result(call, simulated), context);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Test
    void pathsBehaveLikeRealOnes() {
        for (String text : TEXTS) {
            List<Call<Path>> calls = new ArrayList<>(
                    List.of(Path::normalize, Path::getParent, Path::getRoot, Path::getFileName, Path::getNameCount));
            calls.add(path -> path.iterator().next());
            calls.add(path -> path.subpath(1, 3));
            for (String other : TEXTS) {
                calls.add(path -> List.of(path.resolve(other), path.resolveSibling(other)));
                calls.add(path -> List.of(path.startsWith(other), path.endsWith(other)));
                calls.add(path -> path.getFileSystem().getPath(text, other));
                calls.add(path -> path.relativize(path.getFileSystem().getPath(other)));
                calls.add(path -> path.equals(path.getFileSystem().getPath(other)));
                calls.add(path ->
                        Integer.signum(path.compareTo(path.getFileSystem().getPath(other))));
            }
            for (int i = 0; i < calls.size(); i++) {
                assertAlike(calls.get(i), Path.of(text), machine.path(text), "call " + i + " on '" + text + "'");
            }
        }
    }

    @Test
    void operationsOnNamesBehaveLikeRealOnes(@TempDir Path folder) throws IOException {
        Path real = folder.toRealPath();
        for (int step = 0; step < 2000; step++) {
            assertAlike(callOnNames(any(NAMES), any(NAMES)), real, machine.path("/"), "step " + step);
            if (step % 50 == 0) {
                assertEquals(Machine.tree(real), machine.tree());
            }
        }
        try (Stream<Path> paths = Files.walk(machine.path("/"))) {
            long bytes = 0;
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
            assertEquals(bytes, machine.disk.usedBytes());
        }
    }

    private Call<Path> callOnNames(String name, String other) {
        String text = "line " + random.nextInt(1000) + "\n";
        OpenOption[] options = Stream.of(READ, WRITE, APPEND, CREATE, CREATE_NEW, TRUNCATE_EXISTING)
                .filter(_ -> random.nextInt(3) == 0)
                .toArray(OpenOption[]::new);
        return any(List.of(
                root -> root.relativize(Files.createDirectory(root.resolve(name))),
                root -> Files.createDirectories(root.resolve(name).normalize()).getFileName(),
                root -> Files.deleteIfExists(root.resolve(name)),
                root -> Files.deleteIfExists(root.resolve(other)),
                root -> Files.writeString(root.resolve(name), text).getFileName(),
                root -> Files.readAllLines(root.resolve(name)),
                root -> root.relativize(root.resolve(name).toRealPath()),
                root -> List.of(Files.exists(root.resolve(name)), Files.notExists(root.resolve(name))),
                root -> Files.move(root.resolve(name), root.resolve(other)).getFileName(),
                root -> Files.move(root.resolve(name), root.resolve(other), REPLACE_EXISTING)
                        .getFileName(),
                root -> rename(root.resolve(name), root.resolve(other)),
                root -> {
                    try (Stream<Path> paths = Files.list(root.resolve(name))) {
                        return paths.map(Path::getFileName).sorted().toList();
                    }
                },
                root -> {
                    try (FileChannel channel = FileChannel.open(root.resolve(name), options)) {
                        return channel.write(Machine.bytes(text));
                    }
                }));
    }

    private static Object rename(Path source, Path target) throws IOException {
        try {
            return Files.move(source, target, ATOMIC_MOVE).getFileName();
        } catch (FileAlreadyExistsException | DirectoryNotEmptyException e) {
            return FileSystemException.class.getName(); // the error for a full target differs between file systems
        }
    }

    @Test
    void channelsBehaveLikeRealOnes(@TempDir Path folder) throws IOException {
        Path real = Files.createFile(folder.resolve("f"));
        Path simulated = Files.createFile(machine.path("f"));
        for (int round = 0; round < 30; round++) {
            Set<OpenOption> options = any(List.of(Set.of(READ, WRITE), Set.of(READ), Set.of(WRITE), Set.of(APPEND)));
            try (FileChannel model = FileChannel.open(real, options);
                    FileChannel channel = FileChannel.open(simulated, options)) {
                for (int step = 0; step < 30; step++) {
                    assertAlike(callOnChannel(), model, channel, "round " + round + ", step " + step);
                    assertEquals(List.of(model.position(), model.size()), List.of(channel.position(), channel.size()));
                }
            }
            assertArrayEquals(Files.readAllBytes(real), Files.readAllBytes(simulated));
        }
    }

    private Call<FileChannel> callOnChannel() {
        int at = random.nextBoolean() ? random.nextInt(14_000) : random.nextInt(28) * Device.SECTOR_BYTES;
        byte[] bytes = new byte[any(List.of(0, 1, 512, 4096, random.nextInt(9000)))];
        if (random.nextInt(4) > 0) {
            random.nextBytes(bytes);
        }
        return any(List.of(
                channel -> channel.write(ByteBuffer.wrap(bytes)),
                channel -> channel.write(ByteBuffer.wrap(bytes), at),
                channel -> channel.write(new ByteBuffer[] {Machine.bytes("head"), ByteBuffer.wrap(bytes)}),
                channel -> channel.position(at).position(),
                channel -> channel.truncate(at).size(),
                channel -> {
                    ByteBuffer into = ByteBuffer.allocate(bytes.length);
                    return List.of(channel.read(into, at), into.flip().hashCode());
                },
                channel -> {
                    ByteBuffer[] into = {ByteBuffer.allocate(3), ByteBuffer.allocate(bytes.length)};
                    return List.of(
                            channel.read(into),
                            into[0].flip().hashCode(),
                            into[1].flip().hashCode());
                },
                channel -> {
                    ByteArrayOutputStream out = new ByteArrayOutputStream();
                    long count = channel.transferTo(at, bytes.length, Channels.newChannel(out));
                    return List.of(count, Arrays.hashCode(out.toByteArray()));
                }));
    }
}
