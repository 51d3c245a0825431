/**
 * JSON documents, with the commands and paths of Redis's module. Read in this order:
 *
 * <ol>
 *   <li>The immutable tree: {@code Kind}, {@code JsonArray}, {@code JsonObject}.
 *   <li>Text and files: {@code JsonReader}, {@code JsonWriter}, {@code JsonRdb}.
 *   <li>Paths: {@code JsonPath} finds values, and {@code Edit} changes them.
 *   <li>Commands: {@code JsonCall} has what they share, and {@code Budget} limits their work.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.modules.json;
