package dev.rondo.server.metrics;

/**
 * One section of INFO. The parts of the server contribute them, see {@link InfoSections}. Called on any event loop,
 * so it must not block and must only read thread-safe state. Only "Keysizes" has a thread of its own.
 */
public interface InfoSection {
    /** The title as INFO prints it behind "# "; its lower-case form is the name that INFO takes. */
    String title();

    /** Writes the fields in the order in which they are shown. */
    void write(InfoText text);

    /** Creates a section with the given title. {@code body} writes its fields. */
    static InfoSection of(String title, java.util.function.Consumer<InfoText> body) {
        return new InfoSection() {
            @Override
            public String title() {
                return title;
            }

            @Override
            public void write(InfoText text) {
                body.accept(text);
            }
        };
    }
}
