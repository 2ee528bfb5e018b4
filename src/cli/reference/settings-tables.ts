/** @module Renders the settings and read-only attributes of a resource schema as Markdown tables. */

import { friendlyConstraintName } from "../../values/format-type.ts";
import {
  explainIgnoreRestriction,
  isServerArgument,
  listPathRoles,
} from "../../values/schema/attribute-flags.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { code, table } from "./markdown.ts";

/** Renders the table of a block's configurable settings. */
export const settingsTable = (schema: BlockSchema): string => formatRows("Setting", listSettings(schema));

/** Renders the table of a block's read-only attributes. */
export const attributesTable = (schema: BlockSchema): string =>
  formatRows("Attribute", listAttributes(schema));

/** A setting or read-only attribute, as the reference shows it. */
export interface SchemaRow {
  readonly name: string;
  readonly type: string;
  readonly isRequired: boolean;
  readonly description: string;
}

export const formatRows = (title: string, rows: readonly SchemaRow[]): string =>
  table(
    [title, "Type", "Description"],
    rows.map(({ name, type, isRequired, description }) => [
      code(name),
      isRequired ? `${type}, required` : type,
      description,
    ]),
  );

export const listSettings = (schema: BlockSchema): readonly SchemaRow[] =>
  Object.entries(schema.attributes)
    .filter(([name, attribute]) => isConfigurable(attribute) && !isServerArgument(name))
    .map(([name, attribute]) => ({
      name,
      type: formatSettingType(attribute),
      isRequired: attribute.required === true,
      description: [attribute.description, ...notes(schema, name, attribute)].join(" "),
    }));

export const listAttributes = (schema: BlockSchema): readonly SchemaRow[] =>
  Object.entries(schema.attributes)
    .filter(([, attribute]) => !isConfigurable(attribute))
    .map(([name, attribute]) => ({
      name,
      type: formatSettingType(attribute),
      isRequired: false,
      description: attribute.concealed
        ? `${attribute.description} OpenTofu and Terraform always treat it as sensitive.`
        : attribute.description,
    }));

/** Renders a section for each nested block of a schema. */
export const blockSections = (schema: BlockSchema): readonly string[] =>
  Object.entries(schema.blocks).flatMap(([name, block]) => [
    `## The ${code(name)} block`,
    `${block.description}${block.repeated ? " This block can be repeated." : ""}`,
    settingsTable(block),
  ]);

/** Returns the type of a setting as the help and the reference show it. */
export const formatSettingType = ({ type }: AttributeSchema): string =>
  type.kind === "dynamic" ? "any" : friendlyConstraintName(type);

function notes(schema: BlockSchema, name: string, attribute: AttributeSchema): readonly string[] {
  return [
    ...(attribute.identity ? ["Changing it forces replacement."] : []),
    ...new Set(
      listPathRoles(attribute)
        .filter((one) => !one.createsPrivate)
        .map(({ role, guarded }) => `Path role: ${role}${guarded ? " (guarded)" : ""}.`),
    ),
    ...(attribute.sensitive ? ["The value is sensitive."] : []),
    ...(attribute.observed && explainIgnoreRestriction(schema, name) === undefined
      ? ["Conn3x checks it for drift."]
      : []),
  ];
}
