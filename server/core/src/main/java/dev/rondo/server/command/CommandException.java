package dev.rondo.server.command;

import static java.util.Objects.requireNonNull;

/**
 * Ends a command with an error reply, because the client has made a mistake. The message is the same as in Redis.
 * Thrown before the command has changed anything. Has no stack trace, because it is a reply and not a fault.
 */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an error. The first word of the message is the error code, as in "ERR syntax error". */
    public CommandException(String codeAndMessage) {
        super(codeAndMessage, null, false, false);
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    public static CommandException notAnInteger() {
        return new CommandException("ERR value is not an integer or out of range");
    }

    public static CommandException wrongType() {
        return new CommandException("WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static CommandException wrongArity(String fullName) {
        return new CommandException(Errors.wrongArity(fullName));
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }
}
