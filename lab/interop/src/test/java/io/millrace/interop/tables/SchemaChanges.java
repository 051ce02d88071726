package io.millrace.interop.tables;

import io.millrace.schema.model.SchemaType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The versions of a schema in each language, with a record for each. Quotes are single.
final class SchemaChanges {
  /// @param columns the fields of the record whose columns have other names in the end, by path
  record Step(String schema, String record, Map<String, String> columns) {}

  record History(String topic, SchemaType type, List<Step> steps) {}

  private SchemaChanges() {}

  private static Step step(String schema, String record, String... columns) {
    var names = new TreeMap<String, String>();
    for (int i = 0; i < columns.length; i += 2) {
      names.put(columns[i], columns[i + 1]);
    }
    return new Step(schema, record, names);
  }

  private static String avro(String fields) {
    return "{'type':'record','name':'Order','fields':[%s]}"
        .formatted(fields.replaceAll("(\\w+)=", "{'name':'$1','type':").replace(";", "},") + "}");
  }

  private static String item(String fields) {
    return "{'type':'array','items':" + avro(fields).replace("Order", "Item") + "}";
  }

  static final History AVRO =
      new History(
          "avro",
          SchemaType.AVRO,
          List.of(
              step(avro("id='int';who='string'"), "{'id':1,'who':'Ann'}", "/who", "name"),
              step(
                  avro("id='int';who='string';price='float'"),
                  "{'id':2,'who':'Bø','price':1.5}",
                  "/who",
                  "name"),
              step(avro("id='long';price='double'"), "{'id':5000000000,'price':2.25}"),
              step(avro("id='long';name='string','aliases':['who']"), "{'id':4,'name':'Cy'}"),
              step(
                  avro("id='long';items=" + item("sku='string'")),
                  "{'id':5,'items':[{'sku':'a'},{'sku':'b'}]}"),
              step(
                  avro("id='long';items=" + item("n=['null','int'];sku='string'")),
                  "{'id':6,'items':[{'n':3,'sku':'c'},{'n':null,'sku':'d'}]}"),
              step(avro("price='string';id='int'"), "{'price':'free','id':7}", "/price", "price_2"),
              step(
                  avro("id='long';tags={'type':'map','values':'long'}"),
                  "{'id':8,'tags':{'x':1,'y':-2}}"),
              step(avro("id='long';pay=['null','string','long']"), "{'id':9,'pay':{'long':12}}"),
              step(
                  avro("id='long';ID='boolean';kafka='string'"),
                  "{'id':10,'ID':true,'kafka':'k'}",
                  "/ID",
                  "ID_2",
                  "/kafka",
                  "kafka_2"),
              step(
                  avro(
                      "id='long';state={'type':'enum','name':'State','symbols':['NEW','PAID']};price='double'"),
                  "{'id':11,'state':'PAID','price':-0.5}")));

  private static String proto(String fields) {
    return "syntax = 'proto3'; package shop; message Order { " + fields + " }";
  }

  static final History PROTOBUF =
      new History(
          "proto",
          SchemaType.PROTOBUF,
          List.of(
              step(proto("int32 id = 1; string who = 2;"), "{'id':1,'who':'Ann'}", "/who", "name"),
              step(proto("int32 id = 1; string name = 2;"), "{'id':2,'name':'Bo'}"),
              step(
                  proto("int64 id = 1; optional double price = 3;"),
                  "{'id':'5000000000','price':2.25}"),
              step(
                  proto("int64 id = 1; string price = 4;"),
                  "{'id':4,'price':'free'}",
                  "/price",
                  "price_2"),
              step(
                  proto("int64 id = 1; repeated Item items = 5; message Item { string sku = 1; }"),
                  "{'id':5,'items':[{'sku':'a'}]}",
                  "/items/sku",
                  "code"),
              step(
                  proto(
                      "int64 id = 1; repeated Item items = 5; message Item { string code = 1; uint32 n = 2; }"),
                  "{'id':6,'items':[{'code':'b','n':4000000000}]}"),
              step(proto("int64 id = 1; map<string, int32> tags = 6;"), "{'id':7,'tags':{'x':1}}"),
              step(
                  proto("int64 id = 1; oneof pay { string card = 7; bool cash = 8; }"),
                  "{'id':8,'cash':true}"),
              step(
                  proto("int64 id = 1; State state = 9; enum State { NEW = 0; PAID = 1; }"),
                  "{'id':9,'state':'PAID'}"),
              step(
                  proto("int64 id = 1; bool name = 2;"),
                  "{'id':10,'name':true}",
                  "/name",
                  "name_2"),
              step(
                  proto("int64 id = 1; string name = 2; uint64 big = 10;"),
                  "{'id':11,'name':'Cy','big':'77'}")));

  private static String json(String properties) {
    return "{'type':'object','additionalProperties':false,'properties':{"
        + properties.replaceAll("=(\\w+)", ":{'type':'$1'}")
        + "},'definitions':{'Place':{'type':'object','properties':{'city':{'type':'string'}}}}}";
  }

  static final History JSON =
      new History(
          "json",
          SchemaType.JSON,
          List.of(
              step(json("'id'=integer"), "{'id':1}"),
              step(json("'id'=integer,'name'=string"), "{'id':2,'name':'Ann'}"),
              step(json("'id'=integer,'name':{'type':['null','string']}"), "{'id':3,'name':null}"),
              step(json("'id'=integer,'price'=integer"), "{'id':4,'price':2}"),
              step(
                  json("'id'=integer,'price'=number"), "{'id':5,'price':2.5}", "/price", "price_2"),
              step(
                  json("'id'=integer,'to':{'$ref':'#/definitions/Place'}"),
                  "{'id':6,'to':{'city':'Oslo'}}"),
              step(
                  json("'id'=integer,'to':{'properties':{'zip'=integer}}"),
                  "{'id':7,'to':{'zip':150}}"),
              step(
                  json("'id'=integer,'tags':{'type':'array','items'=string}"),
                  "{'id':8,'tags':['a','b']}"),
              step(
                  json("'id'=integer,'tags':{'type':'array','items'=boolean}"),
                  "{'id':9,'tags':[true]}",
                  "/tags",
                  "tags_2"),
              step(
                  json("'id'=integer,'a.b'=string,'_file'=string"),
                  "{'id':10,'a.b':'x','_file':'y'}",
                  "/a.b",
                  "a_b",
                  "/_file",
                  "_file_2"),
              step(
                  json("'id'=integer,'name':{'oneOf':[{'type':'null'},{'enum':['Bo']}]}"),
                  "{'id':11,'name':'Bo'}")));

  /// The types that JSON has no form for.
  static final History TYPES =
      new History(
          "types",
          SchemaType.AVRO,
          List.of(
              step(
                  avro(
                      "price={'type':'bytes','logicalType':'decimal','precision':5,'scale':2};ratio='double'"),
                  "{'price':-1.25,'ratio':'NaN'}"),
              step(
                  avro(
                      "price={'type':'bytes','logicalType':'decimal','precision':30,'scale':2};ratio='double';"
                          + "day={'type':'int','logicalType':'date'};at={'type':'long','logicalType':'timestamp-millis'};"
                          + "clock={'type':'int','logicalType':'time-millis'};next=['null','Order']"),
                  "{'price':-12345678901234567890.5,'ratio':0.5,'day':1,'at':1500,'clock':60000,'next':null}")));
}
