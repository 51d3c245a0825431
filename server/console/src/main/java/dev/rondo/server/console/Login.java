package dev.rondo.server.console;

/** The user and password of somebody who has logged in. {@link Logins} checks them again for each connection. */
record Login(byte[] user, byte[] password) {}
