import { spend, stepCost } from "../python/budget.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { asMapping, createDict, listEntries, type Value } from "../python/value.ts";
import { readPlainScalar } from "./yaml-scalars.ts";

/** Loads the `yaml` library on first use. */
const yaml = (): typeof import("yaml") => require("yaml");

/** Returns the documents in a string, with the types that PyYAML gives them. */
export function readYaml(text: string): Value[] {
  spend(text.length * 32);
  const { parseAllDocuments, isAlias, isMap, isNode, isScalar, isSeq } = yaml();
  const anchors = new Map<string, Value>();
  const convert = (node: unknown): Value => {
    spend(stepCost);
    if (!isNode(node)) return null;
    if (isAlias(node))
      return anchors.has(node.source) ? anchors.get(node.source)! : fail("A YAML alias has no anchor.");
    if (node.tag && node.tag !== "tag:yaml.org,2002:str") failUnsupported("A YAML tag");
    let value: Value = null;
    if (isScalar(node))
      value = node.type === "PLAIN" && !node.tag ? readPlainScalar(node.source ?? "") : String(node.value);
    else if (isSeq(node)) value = node.items.map(convert);
    else if (isMap(node)) {
      const [merged, own]: [Value, Value][][] = [[], []];
      for (const { key, value: item } of node.items) {
        if (!isScalar(key) || key.type !== "PLAIN" || key.source !== "<<")
          own!.push([convert(key), convert(item)]);
        else
          for (const source of [convert(item)].flat().reverse())
            for (const entry of listEntries(asMapping(source))) merged!.push(entry);
      }
      value = createDict([...merged!, ...own!]);
    }
    if (node.anchor) anchors.set(node.anchor, value);
    return value;
  };
  return parseAllDocuments(text, { schema: "failsafe", uniqueKeys: false }).map((document) =>
    document.errors.length > 0 ? fail("The string is not valid YAML.") : convert(document.contents),
  );
}
