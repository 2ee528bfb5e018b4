/** @module Renders a schema in the format of `tfplugindocs`, which readers know from other providers. */
import { getGeneratedSetting, isServerArgument } from "../../../values/schema/attribute-flags.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../../values/schema/schema.ts";
import type { Type } from "../../../values/type.ts";
import { code } from "../markdown.ts";

const groups = ["Required", "Optional", "Read-Only", "Set by the Compiler"] as const;

/**
 * Renders the "Schema" section of a page, followed by a section for each nested block.
 *
 * @param references the entries of the blocks that another page documents, keyed by name
 */
export const renderSchemaSections = (
  schema: BlockSchema,
  references: Readonly<Record<string, string>> = {},
): readonly string[] => ["## Schema", ...renderBlock(schema, [], references)];

function renderBlock(
  { attributes, blocks }: BlockSchema,
  path: readonly string[],
  references: Readonly<Record<string, string>>,
): readonly string[] {
  const members = [
    ...Object.entries(attributes).map(([name, attribute]) => ({
      name,
      group: getGroup(name, attribute),
      text: describeAttribute(name, attribute),
    })),
    ...Object.entries(blocks).map(([name, { repeated, description }]) => ({
      name,
      group: "Optional",
      text:
        references[name] ??
        `(${repeated ? "Block List" : "Block"}) ${description} (see [below for nested schema](#${formatAnchor([...path, name])}))`,
    })),
  ].sort((a, b) => (a.name < b.name ? -1 : 1));
  const lists = groups.flatMap((group) => {
    const items = members
      .filter((member) => member.group === group)
      .map(({ name, text }) => `- ${code(name)} ${text.replaceAll("\n", " ")}`);
    const note = group === "Set by the Compiler" ? compilerNote : "";
    return items.length === 0
      ? []
      : [path.length === 0 ? `### ${group}` : `${group}:`, note, items.join("\n")];
  });
  const nested = Object.entries(blocks)
    .filter(([name]) => !(name in references))
    .flatMap(([name, block]) => [
      `<a id="${formatAnchor([...path, name])}"></a>\n### Nested Schema for ${code([...path, name].join("."))}`,
      ...renderBlock(block, [...path, name], references),
    ]);
  return [...lists, ...nested];
}

const compilerNote =
  "`conn3x compile` sets these arguments in the files that it generates. In your own files, they are unset by default, and you can normally omit them.";

const formatAnchor = (path: readonly string[]): string => ["nestedblock", ...path].join("--");

function getGroup(name: string, attribute: AttributeSchema): (typeof groups)[number] {
  if (attribute.required) return "Required";
  if (!isConfigurable(attribute)) return "Read-Only";
  return isSetByCompiler(name, attribute) ? "Set by the Compiler" : "Optional";
}

const isSetByCompiler = (name: string, attribute: AttributeSchema): boolean =>
  getGeneratedSetting(attribute) !== undefined || /^(circuit_.+|maintenance_actions)$/.test(name);

function describeAttribute(name: string, attribute: AttributeSchema): string {
  const traits = [
    formatType(attribute.type),
    ...(attribute.sensitive || attribute.concealed ? ["Sensitive"] : []),
    ...(attribute.writeOnly === undefined && !isServerArgument(name) ? [] : ["Write-only"]),
  ];
  const replacement =
    attribute.identity && isConfigurable(attribute) ? " Changing it forces replacement." : "";
  // Descriptions refer to other steps as a circuit does, which is not valid in a `.tf` file.
  const description = attribute.description.replace(/\bstep\.(?=\w+\.)/g, "conn3x_TYPE.");
  return `(${traits.join(", ")}) ${description}${replacement}`;
}

/** Returns the registry's name for a type, such as `List of String`. */
export function formatType(type: Type): string {
  if (type.kind === "bool") return "Boolean";
  const name = type.kind.charAt(0).toUpperCase() + type.kind.slice(1);
  return "element" in type ? `${name} of ${formatType(type.element)}` : name;
}
