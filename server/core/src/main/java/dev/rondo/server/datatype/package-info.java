/** What the server knows of any data type. Start with {@link datatype.DataType}. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.datatype;
