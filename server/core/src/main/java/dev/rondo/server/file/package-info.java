/** Format versions of the files in a data folder, and durable changes of folders. */
@NullMarked
package dev.rondo.server.file;

import org.jspecify.annotations.NullMarked;
