package dev.rondo.server.cli.support;

import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.net.tls.TlsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The options for TLS, with the names of redis-cli.
 *
 * @param prefix begins their names, for instance {@code --}
 */
public record TlsOptions(String prefix) {
    public void addTo(CommandSpec spec) {
        spec.addOption(OptionSpec.builder(prefix + "tls")
                .type(boolean.class)
                .description("use TLS")
                .build());
        spec.addOption(file("cacert", "with TLS: the certificates of the authorities to trust; default: the JVM's"));
        spec.addOption(file("cert", "with TLS: the certificate to present"));
        spec.addOption(file("key", "with TLS: the private key of this certificate"));
    }

    private OptionSpec file(String name, String description) {
        return OptionSpec.builder(prefix + name)
                .type(Path.class)
                .paramLabel("FILE")
                .description(description)
                .build();
    }

    /** Returns null without TLS. */
    public @Nullable ClientTls read(ParseResult options) throws IOException {
        String authorities = text(options, "cacert");
        String certificate = text(options, "cert");
        String key = text(options, "key");
        if ((certificate == null) != (key == null)) {
            throw new IOException(prefix + "cert and " + prefix + "key need one another");
        }
        if (!options.hasMatchedOption(prefix + "tls")) {
            if (authorities != null || certificate != null) {
                throw new IOException("certificates are for TLS; add " + prefix + "tls");
            }
            return null;
        }
        try {
            return ClientTls.of(authorities, certificate, key == null ? "" : key);
        } catch (TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private @Nullable String text(ParseResult options, String name) throws IOException {
        Path file = options.matchedOptionValue(prefix + name, null);
        try {
            return file == null ? null : Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new IOException(prefix + name + ": there is no file " + file, e);
        }
    }
}
