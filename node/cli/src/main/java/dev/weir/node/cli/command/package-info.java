/**
 * What a command is made of: its context, its output and the options that several commands have.
 *
 * <p>Start at {@link dev.weir.node.cli.command.CliCommand}. Commands run on the main thread.
 */
@NullMarked
package dev.weir.node.cli.command;

import org.jspecify.annotations.NullMarked;
