/** @module Provides `defineAction`, which defines the resource types for handlers, such as a service restart. */

import { stringMap } from "../../values/schema/schema.ts";
import type { ActionDefinition } from "./action-definition.ts";
import { checkDeclarations } from "./check-declarations.ts";
import { type ActionKind, formatResourceType } from "./kind.ts";
import { buildHostResourceSchema } from "./settings.ts";
import { suppressedSetting } from "./triggers.ts";
import type { SettingDeclarations } from "./typed-settings.ts";

/** The setting that turns the resource of a handler into an action of a `maintenance` block (rule C16). */
const maintenanceSetting = stringMap({
  optional: true,
  internal: { from: "place", describeEdit: () => 'its "maintenance" block' },
  hostEffect: false,
  description:
    "The `phase` (`before` or `after`), `name` and `host` of an action in a `maintenance` block. A `before` action runs when its instance is destroyed instead of when it is created.",
  check: ({ phase = "after", ...others }) => {
    if (Object.values<unknown>(others).includes(null)) return "must not contain null values";
    return phase === "before" || phase === "after"
      ? undefined
      : 'must describe a "before" or an "after" action';
  },
});

/** Defines a handler type, such as a service restart. Its resource type is named `conn3x_NAME_action`. */
export function defineAction<S extends SettingDeclarations>(definition: ActionDefinition<S>): ActionKind {
  const { name, description, settings } = definition;
  checkDeclarations(name, settings);
  // The cast is safe because the provider validates objects against the schema.
  return {
    ...definition,
    role: "action",
    type: formatResourceType("action", name),
    schema: buildHostResourceSchema(description, {
      ...settings,
      suppressed: suppressedSetting,
      maintenance: maintenanceSetting,
    }),
  } as unknown as ActionKind;
}
