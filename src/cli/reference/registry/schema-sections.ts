/** @module Renders a schema in the format of `tfplugindocs`, which readers know from other providers. */
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../../values/schema/schema.ts";
import type { Type } from "../../../values/type.ts";
import { code } from "../markdown.ts";

const groups = ["Required", "Optional", "Read-Only"] as const;

/** Renders the "Schema" section of a page, followed by a section for each nested block. */
export const renderSchemaSections = (schema: BlockSchema): readonly string[] => [
  "## Schema",
  ...renderBlock(schema, []),
];

function renderBlock({ attributes, blocks }: BlockSchema, path: readonly string[]): readonly string[] {
  const members = [
    ...Object.entries(attributes).map(([name, attribute]) => ({
      name,
      group: getGroup(attribute),
      text: describeAttribute(attribute),
    })),
    ...Object.entries(blocks).map(([name, { repeated, description }]) => ({
      name,
      group: "Optional",
      text: `(${repeated ? "Block List" : "Block"}) ${description} (see [below for nested schema](#${formatAnchor([...path, name])}))`,
    })),
  ].sort((a, b) => (a.name < b.name ? -1 : 1));
  const lists = groups.flatMap((group) => {
    const items = members
      .filter((member) => member.group === group)
      .map(({ name, text }) => `- ${code(name)} ${text.replaceAll("\n", " ")}`);
    return items.length === 0 ? [] : [path.length === 0 ? `### ${group}` : `${group}:`, items.join("\n")];
  });
  const nested = Object.entries(blocks).flatMap(([name, block]) => [
    `<a id="${formatAnchor([...path, name])}"></a>\n### Nested Schema for ${code([...path, name].join("."))}`,
    ...renderBlock(block, [...path, name]),
  ]);
  return [...lists, ...nested];
}

const formatAnchor = (path: readonly string[]): string => ["nestedblock", ...path].join("--");

const getGroup = (attribute: AttributeSchema): (typeof groups)[number] =>
  attribute.required ? "Required" : isConfigurable(attribute) ? "Optional" : "Read-Only";

function describeAttribute(attribute: AttributeSchema): string {
  const traits = [
    formatType(attribute.type),
    ...(attribute.sensitive || attribute.concealed ? ["Sensitive"] : []),
    ...(attribute.writeOnly === undefined ? [] : ["Write-only"]),
  ];
  const replacement =
    attribute.identity && isConfigurable(attribute) ? " Changing it forces replacement." : "";
  return `(${traits.join(", ")}) ${attribute.description}${replacement}`;
}

/** Returns the registry's name for a type, such as `List of String`. */
export function formatType(type: Type): string {
  if (type.kind === "bool") return "Boolean";
  const name = type.kind.charAt(0).toUpperCase() + type.kind.slice(1);
  return "element" in type ? `${name} of ${formatType(type.element)}` : name;
}
