/** @module Provides `defineStep`, which checks the definition of a step kind and derives its schema. */

import type { Plain } from "../../values/plain-data.ts";
import { settingsInPathPattern } from "../../values/schema/attribute-flags.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { checkDeclarations, KindDefinitionError } from "./check-declarations.ts";
import { formatResourceType, type StepKind } from "./kind.ts";
import { networkRollbackSettings } from "./network-services.ts";
import { buildHostResourceSchema } from "./settings.ts";
import type { StepDefinition } from "./step-definition.ts";
import type { SettingDeclarations } from "./typed-settings.ts";

/**
 * Defines a step kind. The types of the settings and of the facts are inferred, and every hook is checked against them.
 *
 * @returns the kind, for the list in `src/resources/index.ts` or for a plug-in's export `kinds`
 * @throws KindDefinitionError if a setting is declared incorrectly, the id lacks a required identity setting, or a path pattern
 *   names an undeclared setting
 * @example
 * export const motd = defineStep({
 *   name: "motd",
 *   description: "The message of the day.",
 *   settings: { text: string({ required: true, observed: true, description: "The message." }) },
 *   occupies: { id: { from: [], format: () => "motd" } },
 *   read: { query: defineTextFileQuery(() => ["/etc/motd", true]), values: ({ facts }) => ({ text: getFileText(facts) }) },
 *   apply: ({ desired, facts }) => (desired.text === ignored ? [] : writeText(facts, desired.text, systemFile("/etc/motd"))),
 * });
 */
export function defineStep<
  S extends SettingDeclarations,
  F,
  Q extends Plain,
  A = never,
  N extends string = never,
>(definition: StepDefinition<S, F, Q, A, N>): StepKind {
  const { name, settings, occupies } = definition;
  checkDeclarations(name, settings);
  // The `Planned` type assumes that the required identity settings are known whenever the ID is.
  for (const [setting, { required, identity }] of Object.entries(settings))
    if (required && identity && !occupies.id.from.includes(setting))
      throw new KindDefinitionError(
        `The id of the kind "${name}" must include its identity setting "${setting}".`,
      );
  // The cast is safe because the provider validates objects against the schema, and only passes facts between hooks.
  return {
    ...definition,
    ...(occupies.editedFile && { occupies: { reach: "paths", ...occupies } }),
    role: "step",
    type: formatResourceType("step", name),
    schema: buildSchema(definition),
  } as unknown as StepKind;
}

function buildSchema<S extends SettingDeclarations, F, Q extends Plain, A>({
  name,
  description,
  settings,
  occupies: { paths },
}: StepDefinition<S, F, Q, A>): ResourceSchema {
  const undeclared = paths
    ?.flatMap(settingsInPathPattern)
    .find((setting) => !Object.hasOwn(settings, setting));
  if (undeclared !== undefined)
    throw new KindDefinitionError(
      `The kind "${name}" declares a path with the placeholder {${undeclared}}, but has no setting with that name.`,
    );
  return {
    ...buildHostResourceSchema(description, { ...settings, ...networkRollbackSettings }),
    ...(paths && { paths }),
  };
}

/** Removes the settings of the network's rollback from a kind that only reads its host. */
export function omitRollbackSettings(kind: StepKind): StepKind {
  const attributes = Object.entries(kind.schema.attributes).filter(
    ([name]) => !(name in networkRollbackSettings),
  );
  return { ...kind, schema: { ...kind.schema, attributes: Object.fromEntries(attributes) } };
}
