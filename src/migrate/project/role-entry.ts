import { taskKeywords } from "./task.ts";
import { getScalar, type YamlEntries, type YamlNode } from "./yaml-node.ts";

/** Splits an entry of `roles` or `dependencies`. */
export function parseRoleEntry(node: YamlNode): {
  readonly name: string;
  readonly keywords: YamlEntries;
  readonly parameters: YamlEntries;
} {
  const entries = node.kind === "map" ? [...node.entries] : [];
  const name = String(
    getScalar(
      node.kind === "map"
        ? (node.entries.get("role") ?? node.entries.get("name") ?? node.entries.get("src"))
        : node,
    ),
  );
  const parameters = entries.filter(
    ([key]) => !taskKeywords.has(key) && !["role", "src", "version", "scm"].includes(key),
  );
  return {
    name,
    keywords: new Map(entries.filter(([key]) => taskKeywords.has(key))),
    parameters: new Map(parameters),
  };
}
