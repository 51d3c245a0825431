package dev.rondo.server.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An authority that signs certificates during a test. It needs the program openssl, which Debian's packages of the JDK
 * bring along.
 */
public final class TestAuthority {
    private static final List<String> NEW_KEY =
            List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes");

    private final Path folder;

    /** Creates the authority. All files are in this folder. */
    public TestAuthority(Path folder) {
        this.folder = folder;
        run("req", "-x509", NEW_KEY, "-keyout", "ca.key", "-out", "ca.crt", "-subj", "/CN=authority", "-days", "2");
    }

    /** Creates the files NAME.crt and NAME.key. */
    public TestAuthority sign(String name) {
        return sign(name, 2);
    }

    /** Like {@link #sign(String)}. With a negative number of days, the certificate has expired. */
    public TestAuthority sign(String name, int days) {
        run("req", NEW_KEY, "-keyout", name + ".key", "-out", name + ".csr", "-subj", "/CN=" + name);
        List<String> signed = List.of("-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-days", "" + days);
        run("x509", "-req", "-in", name + ".csr", "-out", name + ".crt", signed);
        return this;
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    public String text(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A client that trusts the authority and presents no certificate. */
    public ClientTls client() {
        try {
            return ClientTls.of(text("ca.crt"), null, "");
        } catch (TlsException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A client that presents the certificate with this name. */
    public ClientTls client(String name) {
        try {
            return ClientTls.of(text("ca.crt"), text(name + ".crt"), text(name + ".key"));
        } catch (TlsException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs openssl in the folder. An argument may be a list of arguments. */
    void run(Object... arguments) {
        List<String> command = new ArrayList<>(List.of("openssl"));
        for (Object argument : arguments) {
            if (argument instanceof List<?> several) {
                several.forEach(each -> command.add(each.toString()));
            } else {
                command.add(argument.toString());
            }
        }
        try {
            Process process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(command + ": " + output);
            }
        } catch (IOException e) {
            throw new IllegalStateException("these tests need the program openssl", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
