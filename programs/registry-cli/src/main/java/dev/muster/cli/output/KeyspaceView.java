// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceOverview;
import dev.muster.client.KeyspaceRate;
import java.util.List;

/**
 * Formats keyspaces as table rows and JSON. In JSON the numbers of a keyspace are strings, because many parsers round
 * large numbers. Stateless.
 */
public final class KeyspaceView {
    public static final String NEW_ONES_CLOSED = "after the restore, new keyspaces of fewer than 96 bits begin closed; "
            + "create and resume those that the backup lacks, then run 'muster keys allow-new'";

    public static final Columns<KeyspaceDetails> COLUMNS = Columns.<KeyspaceDetails>none()
            .text("KEYSPACE", keyspace -> keyspace.info().name())
            .number("BITS", keyspace -> Integer.toString(keyspace.info().width()))
            .number("NEXT", keyspace -> next(keyspace.info()))
            .number("MAX", keyspace -> keyspace.info().max().toString())
            .number("HELD", keyspace -> Long.toString(keyspace.info().held()))
            .number("ISSUED", keyspace -> Long.toString(keyspace.info().issued()))
            .number("RETURNED", keyspace -> Long.toString(keyspace.info().returned()))
            .number("LOST", keyspace -> Long.toString(keyspace.info().lost()))
            .optionalText("REMARK", keyspace -> note(keyspace.info()))
            .details("RETURNED", "LOST", "MAX", "HELD");

    private KeyspaceView() {}

    /** Returns the columns for tables: {@link #COLUMNS}, which are fixed for scripts, plus usage and rate. */
    public static Columns<KeyspaceDetails> tableColumns() {
        return COLUMNS.number("USED", keyspace -> usedPercent(keyspace) + "%")
                .number(
                        "RATE",
                        keyspace -> keyspace.rate()
                                .map(rate -> rate.perSecond() + "/s")
                                .orElse(""));
    }

    public static JsonObject document(KeyspaceOverview all) {
        return new JsonFields()
                .array(
                        "keyspaces",
                        all.keyspaces().stream().map(KeyspaceView::details).toList())
                .flag("newOnesClosed", all.newOnesClosed())
                .toObject();
    }

    /** Returns the fields of {@link #json}, the rate and the life cycle. */
    public static JsonObject details(KeyspaceDetails keyspace) {
        JsonFields fields = fields(keyspace.info())
                .number("usedPercent", usedPercent(keyspace))
                .flag("retired", keyspace.retired())
                .flag("share", keyspace.share());
        keyspace.rate().ifPresent(rate -> fields.object("rate", rate(rate)));
        keyspace.warning().ifPresent(warning -> fields.text("warning", warning));
        return fields.toObject();
    }

    /** Adds the warnings, if there are any, to the document of another command. */
    public static JsonObject addWarnings(JsonObject document, List<String> warnings) {
        if (!warnings.isEmpty()) {
            JsonArray texts = new JsonArray();
            warnings.forEach(texts::add);
            document.add("keyspaceWarnings", texts);
        }
        return document;
    }

    /** Says how long the range lasts. */
    public static String lifetime(KeyspaceRate rate) {
        return "at " + rate.perSecond() + " numbers a second, the range lasts "
                + rate.lastsUntil().map(end -> "until " + Columns.seconds(end)).orElse("more than 200 years");
    }

    /** Says how long the range lasts, and what a restore does. */
    public static String outlook(KeyspaceInfo keyspace, KeyspaceRate rate) {
        Key next = keyspace.next().orElse(keyspace.max());
        return lifetime(rate)
                + rate.safePoint()
                        .map(point -> "; a restore now would skip "
                                + point.toBigInteger().subtract(next.toBigInteger()) + " numbers and continue with "
                                + point + ", which rises at that rate")
                        .orElse("");
    }

    private static JsonObject rate(KeyspaceRate rate) {
        JsonFields fields = new JsonFields()
                .number("perSecond", rate.perSecond())
                .text("ceiling", rate.ceiling().toString())
                .flag("throttled", rate.throttled());
        rate.safePoint().ifPresent(point -> fields.text("safePoint", point.toString()));
        rate.lastsUntil().ifPresent(end -> fields.time("lastsUntil", end));
        return fields.toObject();
    }

    private static int usedPercent(KeyspaceDetails keyspace) {
        return (int) (100 * keyspace.usedShare());
    }

    /** Returns one keyspace. The next number is empty if the keyspace is exhausted. */
    public static JsonObject json(KeyspaceInfo keyspace) {
        return fields(keyspace).toObject();
    }

    private static JsonFields fields(KeyspaceInfo keyspace) {
        return new JsonFields()
                .text("keyspace", keyspace.name())
                .number("width", keyspace.width())
                .text("start", keyspace.start().toString())
                .text("max", keyspace.max().toString())
                .text("next", next(keyspace))
                .flag("closed", keyspace.closed())
                .number("held", keyspace.held())
                .number("issued", keyspace.issued())
                .number("returned", keyspace.returned())
                .number("lost", keyspace.lost())
                .number("summarised", keyspace.summarised());
    }

    private static String next(KeyspaceInfo keyspace) {
        return keyspace.next().map(Key::toString).orElse("");
    }

    private static String note(KeyspaceInfo keyspace) {
        return keyspace.closed() ? "closed by a restore" : keyspace.next().isEmpty() ? "exhausted" : "";
    }
}
