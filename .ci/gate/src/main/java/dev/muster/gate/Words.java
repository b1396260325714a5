// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.ArrayList;
import java.util.List;

/** Builds command lines. Stateless. */
final class Words {
    private Words() {}

    /** Returns the words of a text without quotes, and then the arguments as they are. */
    static List<String> of(String text, List<String> arguments) {
        List<String> words = new ArrayList<>(of(text));
        words.addAll(arguments);
        return words;
    }

    static List<String> of(String text) {
        return List.of(text.split(" ", -1));
    }
}
