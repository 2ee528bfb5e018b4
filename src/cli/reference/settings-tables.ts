/** @module Renders the settings and read-only attributes of a resource schema as Markdown tables. */

import { friendlyConstraintName } from "../../values/format-type.ts";
import { explainIgnoreRestriction, listPathRoles } from "../../values/schema/attribute-flags.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { code, table } from "./markdown.ts";

/** Renders the table of a block's configurable settings. */
export function settingsTable(schema: BlockSchema): string {
  const settings = Object.entries(schema.attributes).filter(([, attribute]) => isConfigurable(attribute));
  return table(
    ["Setting", "Type", "Description"],
    settings.map(([name, attribute]) => [
      code(name),
      `${formatSettingType(attribute)}${attribute.required ? ", required" : ""}`,
      [attribute.description, ...notes(schema, name, attribute)].join(" "),
    ]),
  );
}

/** Renders a section for each nested block of a schema. */
export const blockSections = (schema: BlockSchema): readonly string[] =>
  Object.entries(schema.blocks).flatMap(([name, block]) => [
    `## The ${code(name)} block`,
    `${block.description}${block.repeated ? " This block can be repeated." : ""}`,
    settingsTable(block),
  ]);

/** Renders the table of a block's read-only attributes. */
export function attributesTable(schema: BlockSchema): string {
  const found = Object.entries(schema.attributes).filter(([, attribute]) => !isConfigurable(attribute));
  return table(
    ["Attribute", "Type", "Description"],
    found.map(([name, attribute]) => [
      code(name),
      formatSettingType(attribute),
      attribute.concealed
        ? `${attribute.description} OpenTofu and Terraform always treat it as sensitive.`
        : attribute.description,
    ]),
  );
}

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
