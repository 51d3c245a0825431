package dev.rondo.server.bootstrap.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the node in the background, for the directive daemonize. A JVM can't detach from its terminal, so the program
 * starts itself again in a second process without a terminal. The first process forwards the error output of the
 * second. It ends when the node serves or has failed.
 */
public final class Background {
    private static final String PROPERTY = "rondo.background";
    /** The last byte that the second process writes to its error output. It means that the node serves. */
    private static final int SERVES = 4;

    private static final Pattern ESCAPED = Pattern.compile("[%+\\x80-\\xff]");

    private Background() {}

    /** Whether this is the second process. */
    public static boolean isHere() {
        return Boolean.getBoolean(PROPERTY);
    }

    /**
     * Starts the second process.
     *
     * @param main the class to run
     * @param arguments the command line of this one, with one char for each byte
     * @return the exit code for the first process
     */
    public static int start(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("-D" + PROPERTY + "=true");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        arguments.stream().map(Background::escaped).forEach(command::add);
        Process second = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        second.getOutputStream().close();
        try (InputStream errors = second.getErrorStream()) {
            for (int b = errors.read(); b >= 0; b = errors.read()) {
                if (b == SERVES) {
                    System.out.println("The node serves in the background, as process " + second.pid());
                    return 0;
                }
                System.err.write(b);
            }
        } finally {
            System.err.flush();
        }
        return second.waitFor();
    }

    /** The JVM passes only ASCII on exactly in every locale. So other bytes travel as in a URL. */
    private static String escaped(String argument) {
        return ESCAPED.matcher(argument).replaceAll(each -> URLEncoder.encode(each.group(), ISO_8859_1));
    }

    /** The arguments that {@link #start} was given. Must be called in the second process. */
    public static List<String> arguments(String[] ofMain) {
        return Stream.of(ofMain)
                .map(each -> URLDecoder.decode(each, ISO_8859_1))
                .toList();
    }

    /** Tells the first process that the node serves. Must be called in the second process. */
    public static void detach() {
        System.err.write(SERVES);
        System.err.close(); // the JVM replaces the closed stream with /dev/null
    }
}
