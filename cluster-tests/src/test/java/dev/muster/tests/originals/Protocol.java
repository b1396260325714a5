// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.Optional;

/** What a comparison has to know about the answers of one registry. Fields are named as in {@link Difference}. */
interface Protocol {
    /** Whether the value of a field differs between any two servers, such as a time. Only its presence and type are compared. */
    boolean varies(String field);

    /** Returns what identifies an item of the array in this field. Items without a key are compared by their position. */
    Optional<String> key(String field, JsonElement item);

    /** Returns the body as a tree. */
    default JsonElement body(Answer answer) {
        return answer.hasBody("json") ? answer.json() : new JsonPrimitive(answer.body());
    }
}
