package dev.rondo.compat.checks.cluster;

/** The ports at which a node serves clients. */
public enum Port {
    MAIN("main port"),
    GATEWAY("gateway"),
    /** Answers reads from the node's own copy of the data. */
    REPLICA("copy");

    private final String words;

    Port(String words) {
        this.words = words;
    }

    /** The name as words of a sentence. */
    public String words() {
        return words;
    }
}
