/**
 * The differential tester. It sends random commands to a model (redis-server) and a candidate (Rondo), and compares
 * their replies and keyspaces. To cover a new command family, add a {@link dev.rondo.compat.differential.CommandFamily}
 * beside the existing ones and name it in {@link dev.rondo.compat.differential.Families}.
 */
@NullMarked
package dev.rondo.compat.differential;

import org.jspecify.annotations.NullMarked;
