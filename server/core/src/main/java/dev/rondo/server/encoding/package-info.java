/** Structures and formats that several data types share: listpacks, hash tables, plain strings, numbers as text. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.encoding;
