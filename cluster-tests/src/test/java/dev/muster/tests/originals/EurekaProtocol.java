// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** The answers of Eureka, in JSON and XML. */
final class EurekaProtocol implements Protocol {
    private static final Set<String> REPEATED = Set.of("applications/application", "application/instance");

    @Override
    public boolean varies(String field) {
        return field.endsWith("Timestamp") || field.endsWith("versions__delta");
    }

    @Override
    public Optional<String> key(String field, JsonElement item) {
        String name = field.endsWith("instance") ? "instanceId" : "name";
        return Optional.ofNullable(item.getAsJsonObject().get(name)).map(JsonElement::getAsString);
    }

    @Override
    public JsonElement body(Answer answer) {
        if (answer.status() != 200) {
            return new JsonPrimitive(answer.body());
        }
        return answer.hasBody("xml") ? parseXml(answer) : Protocol.super.body(answer);
    }

    private static JsonElement parseXml(Answer answer) {
        try {
            Element root = DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(answer.body())))
                    .getDocumentElement();
            JsonObject document = new JsonObject();
            document.add(root.getTagName(), tree(root));
            return document;
        } catch (IOException | SAXException | ParserConfigurationException e) {
            throw new AssertionError("no XML: " + answer.body(), e);
        }
    }

    /** Names attributes and text as the JSON of Eureka does. */
    private static JsonElement tree(Element element) {
        JsonObject tree = new JsonObject();
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            Node attribute = element.getAttributes().item(i);
            tree.addProperty("@" + attribute.getNodeName(), attribute.getNodeValue());
        }
        for (Node node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element child && REPEATED.contains(element.getTagName() + "/" + child.getTagName())) {
                tree.asMap()
                        .computeIfAbsent(child.getTagName(), name -> new JsonArray())
                        .getAsJsonArray()
                        .add(tree(child));
            } else if (node instanceof Element child) {
                tree.add(child.getTagName(), tree(child));
            } else if (!node.getTextContent().isBlank()) {
                tree.addProperty("$", node.getTextContent());
            }
        }
        return tree.keySet().equals(Set.of("$")) ? tree.get("$") : tree;
    }
}
