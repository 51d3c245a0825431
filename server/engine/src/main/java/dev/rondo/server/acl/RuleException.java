package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;

/** An invalid rule. The message is that of Redis. */
public final class RuleException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final String UNKNOWN_NAME = "Unknown command or category name in ACL";

    private final String withoutSecrets;

    /** For a message that repeats a rule. */
    RuleException(String message, String withoutSecrets) {
        super(message);
        this.withoutSecrets = withoutSecrets;
    }

    public RuleException(String message) {
        this(message, message);
    }

    static RuleException syntax() {
        return new RuleException("Syntax error");
    }

    static RuleException unknownName() {
        return new RuleException(UNKNOWN_NAME);
    }

    /** Whether this error of a rule means that the rule is just an unknown command or category, and so no secret. */
    boolean isUnknownName(byte[] rule) {
        return UNKNOWN_NAME.equals(getMessage()) && Ascii.string(rule).matches("[+-]\\S*");
    }

    /** The message for anybody but the client that has sent the rules. */
    public String withoutSecrets() {
        return withoutSecrets;
    }
}
