/** @module Renders the settings and read-only attributes of a resource schema as Markdown tables. */

import { posix } from "node:path";
import { friendlyConstraintName } from "../../values/format-type.ts";
import {
  explainIgnoreRestriction,
  listPathRoles,
  listPublicAttributes,
} from "../../values/schema/attribute-flags.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { code, table } from "./markdown.ts";

/** A setting or read-only attribute, as the reference shows it. */
export interface SchemaRow {
  readonly name: string;
  /** The type, followed by notes such as "required". */
  readonly type: string;
  /** Whether the row must stand on the page of each kind that has it, instead of a link to another page. */
  readonly isEssential: boolean;
  readonly description: string;
}

/** The place of a table, to which later tables link. */
export interface TablePlace {
  /** The text of the link. */
  readonly label: string;
  /** The path of the page, relative to `docs/reference`, with an optional anchor. */
  readonly path: string;
}

export type RowFormatter = (title: string, rows: readonly SchemaRow[], place: TablePlace) => string;

/** A few short rows are easier to read again than to look up on another page. */
const minimumReferencedLength = 200;

/** Creates a formatter that describes each row once. A later table names the rows that it repeats, and links to them. */
export function createRowFormatter(): RowFormatter {
  const places = new Map<string, TablePlace>();
  const toKey = (row: SchemaRow): string => JSON.stringify(row);
  return (title, rows, place) => {
    const findRepeated = (earlier: TablePlace): readonly SchemaRow[] =>
      rows.filter((row) => !row.isEssential && places.get(toKey(row)) === earlier);
    const references = [...new Set(places.values())]
      .map((earlier) => ({ earlier, repeated: findRepeated(earlier) }))
      .filter(
        ({ repeated }) => repeated.map((row) => row.description).join("").length >= minimumReferencedLength,
      );
    const cells = rows.flatMap((row) => {
      const reference = references.find(({ repeated }) => repeated.includes(row));
      if (reference === undefined) {
        places.getOrInsert(toKey(row), place);
        return [[code(row.name), row.type, row.description]];
      }
      const { earlier, repeated } = reference;
      const link = `[${earlier.label}](${posix.relative(posix.dirname(place.path), earlier.path)})`;
      return row === repeated[0]
        ? [[repeated.map(({ name }) => code(name)).join(", "), "", `As in ${link}.`]]
        : [];
    });
    return table([title, "Type", "Description"], cells);
  };
}

export const listSettings = (schema: BlockSchema): readonly SchemaRow[] =>
  listPublicAttributes(schema)
    .filter(([, attribute]) => isConfigurable(attribute))
    .map(([name, attribute]) => ({
      name,
      type: formatSettingNotes(schema, name, attribute),
      isEssential: attribute.required === true || name === "state",
      description: [attribute.description, ...describePathRoles(attribute)].join(" "),
    }));

export const listAttributes = (schema: BlockSchema): readonly SchemaRow[] =>
  listPublicAttributes(schema)
    .filter(([, attribute]) => !isConfigurable(attribute))
    .map(([name, attribute]) => ({
      name,
      type: formatSettingType(attribute),
      isEssential: false,
      description: attribute.description,
    }));

/** Renders a section for each nested block of a schema. */
export const blockSections = (
  schema: BlockSchema,
  formatRows: RowFormatter,
  place: TablePlace,
): readonly string[] =>
  Object.entries(schema.blocks).flatMap(([name, block]) => [
    `## The ${code(name)} block`,
    `${block.description}${block.repeated ? " This block can be repeated." : ""}`,
    formatRows("Setting", listSettings(block), place),
  ]);

/** Returns the type of a setting as the help and the reference show it. */
export const formatSettingType = ({ type }: AttributeSchema): string =>
  type.kind === "dynamic" ? "any" : friendlyConstraintName(type);

/** Returns the type of a setting, followed by notes such as "required". */
export const formatSettingNotes = (schema: BlockSchema, name: string, attribute: AttributeSchema): string =>
  [
    formatSettingType(attribute),
    ...(attribute.required ? ["required"] : []),
    ...(attribute.identity ? ["forces replacement"] : []),
    ...(attribute.sensitive ? ["sensitive"] : []),
    ...(attribute.observed && explainIgnoreRestriction(schema, name) === undefined
      ? ["checked for drift"]
      : []),
  ].join(", ");

const describePathRoles = (attribute: AttributeSchema): ReadonlySet<string> =>
  new Set(
    listPathRoles(attribute)
      .filter((one) => !one.createsPrivate)
      .map(({ role, guarded }) => `Path role: ${role}${guarded ? " (guarded)" : ""}.`),
  );
