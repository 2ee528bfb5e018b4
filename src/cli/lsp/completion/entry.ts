/** @module The common description of everything that completion offers and hover explains. */
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { friendlyConstraintName } from "../../../values/format-type.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../../values/schema/schema.ts";
import type { Type } from "../../../values/type.ts";
import { anyElement } from "./cursor-context.ts";

/** A block type, kind, argument, named value or attribute. */
export interface Entry {
  readonly name: string;
  readonly role: "block" | "kind" | "argument" | "value";
  /** Markdown. */
  readonly description?: string | undefined;
  /** HCL source. */
  readonly example?: string | undefined;
  readonly type?: Type | undefined;
  readonly isRequired?: boolean | undefined;
  /** Short properties that follow the type, such as `sensitive`. */
  readonly notes?: readonly string[];
  /** The default as HCL source. It is absent if the value is sensitive. */
  readonly default?: string | undefined;
  /** The allowed values as HCL source. */
  readonly choices?: readonly string[] | undefined;
  /** The name of a group of which a body may contain only one member. */
  readonly oneOf?: string | undefined;
  /** What the value names on the controller. */
  readonly refersTo?: "file" | "module" | undefined;
  /** The placeholders for the labels of a block. */
  readonly labels?: readonly string[];
  /** Returns the allowed values of a block's first label. */
  readonly listLabels?: () => readonly Entry[];
  readonly isRepeatable?: boolean | undefined;
  /** Returns the contents of a block, or the attributes of a value. By default, they follow from `type`. */
  readonly listMembers?: (block?: Block) => readonly Entry[];
}

/** Returns the members of an entry. A collection has one member, whose name is `anyElement`. */
export function listMembers(entry: Entry | undefined, block?: Block): readonly Entry[] {
  if (entry?.listMembers !== undefined) return entry.listMembers(block);
  if (entry?.type === undefined) return [];
  const { type, role } = entry;
  if ("element" in type) return [{ name: anyElement, role, type: type.element }];
  if (type.kind !== "object") return [];
  // The description of an object also explains its attributes.
  const { description } = entry;
  return Object.entries(type.attributes).map(([name, one]) => ({ name, role, type: one, description }));
}

/** Follows a path of names. Any name selects the element of a collection. */
export function findEntry(members: readonly Entry[], path: readonly string[]): Entry | undefined {
  let entry: Entry | undefined;
  for (const [index, step] of path.entries()) {
    const candidates = index === 0 ? members : listMembers(entry);
    entry = candidates.find(({ name }) => name === step || name === anyElement);
  }
  return entry;
}

export const describeAttribute = (name: string, schema: AttributeSchema, role: Entry["role"]): Entry => ({
  name,
  role,
  description: schema.description,
  type: schema.type,
  isRequired: role === "argument" && schema.required,
  notes: [...(schema.identity ? ["forces replacement"] : []), ...(schema.sensitive ? ["sensitive"] : [])],
  default: schema.default === undefined ? undefined : JSON.stringify(schema.default),
  choices: quoteAll(schema.choices),
  oneOf: schema.oneOf,
  refersTo: schema.localFile || schema.localDirectory ? "file" : undefined,
});

export const quoteAll = (words: readonly string[] | undefined): readonly string[] | undefined =>
  words?.map((word) => JSON.stringify(word));

export const describeBlockSchema = (name: string, schema: BlockSchema): Entry => ({
  name,
  role: "block",
  description: schema.description,
  isRepeatable: schema.repeated,
  oneOf: schema.oneOf,
  listMembers: () => listSettings(schema),
});

/** Returns the arguments and nested blocks that a configuration can write. */
export const listSettings = ({ attributes, blocks }: BlockSchema): readonly Entry[] => [
  ...Object.entries(attributes)
    .filter(([, schema]) => isConfigurable(schema) && !schema.internal)
    .map(([name, schema]) => describeAttribute(name, schema, "argument")),
  ...Object.entries(blocks).map(([name, schema]) => describeBlockSchema(name, schema)),
];

/** Returns the attributes that a reference can read. */
export const listAttributes = ({ attributes }: BlockSchema): readonly Entry[] =>
  Object.entries(attributes)
    .filter(([, schema]) => !schema.internal && !schema.writeOnly)
    .map(([name, schema]) => describeAttribute(name, schema, "value"));

/** Formats the type and the properties of an entry, such as `string, required`. */
export const formatDetail = ({ type, isRequired, notes = [] }: Entry): string =>
  [...(type ? [friendlyConstraintName(type)] : []), ...(isRequired ? ["required"] : []), ...notes].join(", ");

/** Formats the description, default, allowed values and example of an entry as Markdown. */
export const formatDocumentation = (entry: Entry): string =>
  [
    removeLinks(entry.description ?? ""),
    entry.choices && `Allowed values: ${entry.choices.map((choice) => `\`${choice}\``).join(", ")}.`,
    entry.default && `Default:\n${formatCode(entry.default)}`,
    entry.example && formatCode(entry.example),
  ]
    .filter(Boolean)
    .join("\n\n");

export const formatCode = (text: string): string => `\`\`\`hcl\n${text.replaceAll("```", "` ` `")}\n\`\`\``;

/** The links of the reference are relative, so an editor cannot follow them. */
export const removeLinks = (markdown: string): string => markdown.replace(/\[([^[\]]+)\]\([^()]+\)/g, "$1");
