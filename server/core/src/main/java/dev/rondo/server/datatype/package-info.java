/** What the server knows of any data type. Start with {@link dev.rondo.server.datatype.DataType}. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.datatype;
