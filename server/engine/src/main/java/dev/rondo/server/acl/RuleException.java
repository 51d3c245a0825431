package dev.rondo.server.acl;

/** An invalid rule. The message is that of Redis. */
public final class RuleException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean unknownName;

    private RuleException(String message, boolean unknownName) {
        super(message);
        this.unknownName = unknownName;
    }

    public RuleException(String message) {
        this(message, false);
    }

    static RuleException syntax() {
        return new RuleException("Syntax error");
    }

    static RuleException unknownName() {
        return new RuleException("Unknown command or category name in ACL", true);
    }

    /** Whether the rule names an unknown command or category. Then it does not contain a secret. */
    boolean isUnknownName() {
        return unknownName;
    }
}
