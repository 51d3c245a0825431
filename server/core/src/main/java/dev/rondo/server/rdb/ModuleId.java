package dev.rondo.server.rdb;

/**
 * Names a module type in the RDB format. In a file it is one number: 6 bits for each character, and 10 for the version.
 *
 * @param name nine letters, digits, hyphens or underscores, such as "ReJSON-RL"
 * @param version the version of the type's encoding, from 0 to 1023
 */
public record ModuleId(String name, int version) {
    /** The type byte of all module values (RDB_TYPE_MODULE_2). The value begins with its id. */
    public static final int RDB_TYPE = 7;

    private static final String CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int CHARACTER_BITS = 6;
    private static final int NAME_LENGTH = 9;
    private static final int VERSION_BITS = 10;

    public ModuleId {
        if (name.length() != NAME_LENGTH || name.chars().anyMatch(each -> CHARACTERS.indexOf(each) < 0)) {
            throw new IllegalArgumentException("the name of a module type has nine of A-Z a-z 0-9 - _: " + name);
        }
        if (version >>> VERSION_BITS != 0) {
            throw new IllegalArgumentException("the version of a module type is between 0 and 1023: " + version);
        }
    }

    public static ModuleId of(long bits) {
        return new ModuleId(text(bits >>> VERSION_BITS, NAME_LENGTH), (int) bits & (1 << VERSION_BITS) - 1);
    }

    /** Decodes the last characters of a number. */
    static String text(long bits, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = length - 1; i >= 0; i--) {
            text.append(CHARACTERS.charAt((int) (bits >>> CHARACTER_BITS * i) & CHARACTERS.length() - 1));
        }
        return text.toString();
    }

    public long bits() {
        long bits = 0;
        for (int i = 0; i < NAME_LENGTH; i++) {
            bits = bits << CHARACTER_BITS | CHARACTERS.indexOf(name.charAt(i));
        }
        return bits << VERSION_BITS | version;
    }

    /** Describes a value with this id to operators. */
    public String kind() {
        return "data of the module type '" + name + "'";
    }

    /** The error for data with this id that no type can read. */
    public RdbFormatException unknown() {
        return new RdbFormatException(kind() + ", which Rondo does not have");
    }
}
