package dev.rondo.server.acl;

/**
 * How a request uses one of its keys. A request that neither reads nor writes a key may, for instance, check whether it
 * exists.
 *
 * @param at the index of the argument that is the key
 * @param reads whether the client gets to see the value or a part of it
 * @param writes whether the request changes, adds or removes the key
 */
public record KeyAccess(int at, boolean reads, boolean writes) {}
