package dev.rondo.compat.chaos.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Inputs in files, with one folder per target. New inputs are derived from them. They include every input that ever
 * failed.
 */
record Examples(Path folder) {
    private static final int NAME_BYTES = 4;

    Path of(ByteTarget target) {
        return folder.resolve(target.name());
    }

    List<byte[]> inputs(ByteTarget target) throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        try (Stream<Path> files = Files.list(of(target))) {
            for (Path file : files.sorted().toList()) {
                inputs.add(Files.readAllBytes(file));
            }
        }
        return inputs;
    }

    /** Saves an input that has failed, and returns its file. */
    Path add(ByteTarget target, byte[] input) throws IOException {
        Path file = of(target).resolve("found-" + digest(input));
        return Files.write(file, input);
    }

    private static String digest(byte[] input) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(input);
            return HexFormat.of().formatHex(digest, 0, NAME_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
