package dev.rondo.compat.chaos.scenario;

/** What a check relies on. All commit modes give all of these guarantees while no node fails and no link is cut. */
public enum Guarantee {
    /** A node keeps the rules of the protocol, whatever happens to other nodes. */
    PROTOCOL,
    /** An acknowledged write lasts. */
    DURABILITY,
    /** A command sees all acknowledged writes, and no write that will be undone. */
    CURRENT_READS
}
