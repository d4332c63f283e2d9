/**
 * The {@code weir} command line.
 *
 * <p>Start at {@link dev.weir.node.cli.Weir}. Each command is a {@link
 * dev.weir.node.cli.command.CliCommand}; other modules add theirs as services. Commands run on the
 * main thread, and reach the process only through their {@link
 * dev.weir.node.cli.command.CommandContext}.
 */
@NullMarked
package dev.weir.node.cli;

import org.jspecify.annotations.NullMarked;
