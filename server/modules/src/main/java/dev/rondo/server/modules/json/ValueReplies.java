package dev.rondo.server.modules.json;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.modules.json.JsonWriter.Layout;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;

/** The forms that a JSON value can have in a reply. */
record ValueReplies(ReplyWriter reply, Layout layout, Budget budget) {
    /** The option FORMAT, which only RESP3 has. */
    enum Format {
        /** JSON text. */
        TEXT,
        /** Null, booleans and numbers are types of RESP3. All other values are text. */
        EXPAND1,
        /** All values are types of RESP3. */
        EXPAND;

        static Format of(JsonCall json, int index, String nameOfText) {
            if (!json.reply.isResp3() && !json.call.mustObey()) {
                throw new CommandException("ERR FORMAT argument is not supported on RESP2");
            } else if (json.is(index, nameOfText)) {
                return TEXT;
            } else if (json.is(index, "expand1")) {
                return EXPAND1;
            } else if (json.is(index, "expand")) {
                return EXPAND;
            }
            throw new CommandException("ERR wrong reply format");
        }
    }

    void write(Object value, Format format) {
        if (format == Format.TEXT
                || format == Format.EXPAND1 && (value instanceof Container || value instanceof byte[])) {
            text(value);
        } else {
            expanded(value);
        }
    }

    void text(Object value) {
        StringBytes text = JsonWriter.text(value, layout, budget);
        text.reply(reply, 0, text.length());
    }

    void expanded(Object value) {
        budget.spend(1);
        switch (Kind.of(value)) {
            case NULL -> reply.nullBulk();
            case BOOLEAN -> reply.bool((Boolean) value);
            case NUMBER -> number((Number) value);
            case STRING -> reply.bulk(JsonStrings.unescape((byte[]) value, budget));
            case ARRAY -> reply.array(((Container) value).size());
            case OBJECT -> reply.map(((Container) value).size());
        }
        if (value instanceof Container container) {
            content(container, this::expanded);
        }
    }

    /** The form of JSON.RESP: a container is an array that begins with its bracket. */
    void bracketed(Object value) {
        budget.spend(1);
        if (value instanceof Container container) {
            boolean isObject = container instanceof JsonObject;
            reply.array(1 + (isObject ? 2 : 1) * container.size());
            reply.simple(isObject ? "{" : "[");
            content(container, this::bracketed);
        } else if (value instanceof Boolean) {
            reply.simple(value.toString());
        } else {
            expanded(value);
        }
    }

    void names(JsonObject object) {
        reply.array(object.size());
        content(object, value -> {});
    }

    private void content(Container container, Consumer<Object> writer) {
        for (int i = 0; i < container.size(); i++) {
            if (container instanceof JsonObject object) {
                expanded(object.name(i));
            }
            writer.accept(container.get(i));
        }
    }

    private void number(Number number) {
        if (number instanceof Long integer) {
            reply.integer(integer);
        } else {
            reply.doubleText(ScoreText.text(number.doubleValue()));
        }
    }
}
