package io.millrace.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// A `pom.xml` as it is written, without its parent and its profiles.
record Pom(Document document) {
  static Pom read(Path directory) throws IOException {
    Path file = directory.resolve("pom.xml");
    try {
      return new Pom(
          DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile()));
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /// The texts of the elements at a path, such as `modules/module`.
  List<String> texts(String path) {
    return select(path).stream().map(Node::getTextContent).toList();
  }

  /// The texts of an element's children, by their names.
  Map<String, String> children(String path) {
    Map<String, String> children = new TreeMap<>();
    select(path + "/*").forEach(each -> children.put(each.getNodeName(), each.getTextContent()));
    return children;
  }

  private List<Node> select(String path) {
    List<Node> nodes = new ArrayList<>();
    try {
      XPathFactory.newInstance()
          .newXPath()
          .evaluateExpression("/project/" + path, document, XPathNodes.class)
          .forEach(nodes::add);
    } catch (XPathExpressionException e) {
      throw new IllegalArgumentException(path, e);
    }
    return nodes;
  }
}
