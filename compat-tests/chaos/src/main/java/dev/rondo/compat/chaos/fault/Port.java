package dev.rondo.compat.chaos.fault;

/** The ports at which a node serves clients. */
public enum Port {
    MAIN,
    GATEWAY;

    /** The name as words of a sentence. */
    public String words() {
        return this == MAIN ? "main port" : "gateway";
    }
}
