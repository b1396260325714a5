// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The output of a command without the values that differ between two runs, and its comparison. Stateless. */
final class StableOutput {
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");
    /** The JSON fields with values that a cluster assigns or measures, or with texts for people. */
    private static final Pattern VARYING = Pattern.compile(
            "(?i).*(revision|millis|index|hash|incarnation|sequence)|epochId|clusterId|cause|explanation|done");

    private static final Pattern NO_FIELD = Pattern.compile("(?!)");

    private StableOutput() {}

    /**
     * Returns the lines of an output. A JSON document becomes one line.
     *
     * @param varying the numbers of the columns, from 1, and the names of further JSON fields whose values are left out
     */
    static List<String> of(String output, List<String> varying) {
        String text = TIME.matcher(output).replaceAll("TIME");
        if (!isJson(text)) {
            return text.lines().map(row -> maskColumns(row, varying)).toList();
        }
        List<String> documents = new ArrayList<>();
        new JsonStreamParser(text).forEachRemaining(document -> {
            maskFields(document, varying);
            documents.add(document.toString());
        });
        return List.copyOf(documents);
    }

    /** Returns one line for each difference. Only JSON may have more than the recording, and only further fields. */
    static List<String> differences(List<String> recorded, List<String> now) {
        if (recorded.size() != now.size()) {
            return List.of(now + " (expected: " + recorded + ")");
        }
        List<String> found = new ArrayList<>();
        for (int i = 0; i < recorded.size(); i++) {
            String before = recorded.get(i);
            String after = now.get(i);
            if (before.equals(after)) {
                continue;
            }
            if (isJson(before) && isJson(after)) {
                found.addAll(JsonDifferences.between(
                        JsonParser.parseString(before), JsonParser.parseString(after), NO_FIELD));
            } else {
                found.add(after + " (expected: " + before + ")");
            }
        }
        return List.copyOf(found);
    }

    private static boolean isJson(String text) {
        return text.startsWith("{");
    }

    private static String maskColumns(String row, List<String> varying) {
        String[] cells = row.split("\t", -1);
        Arrays.setAll(cells, i -> varying.contains(Integer.toString(i + 1)) ? "*" : cells[i]);
        return String.join("\t", cells);
    }

    private static void maskFields(JsonElement value, List<String> varying) {
        if (value instanceof JsonArray array) {
            array.forEach(item -> maskFields(item, varying));
        } else if (value instanceof JsonObject object) {
            for (Map.Entry<String, JsonElement> field : object.entrySet()) {
                if (varying.contains(field.getKey())
                        || VARYING.matcher(field.getKey()).matches()) {
                    field.setValue(new JsonPrimitive("*" + JsonFieldNames.type(field.getValue())));
                } else {
                    maskFields(field.getValue(), varying);
                }
            }
        }
    }
}
