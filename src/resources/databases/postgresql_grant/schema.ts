/**
 * @module Settings of `conn3x_postgresql_grant`.
 */

import {
  type Diagnostic,
  obstacle,
  oneOf,
  onRemove,
  string,
  type ValidateRequest,
} from "../../framework/index.ts";
import { privilegeSettings } from "../shared/privileges.ts";
import { badIdentifier, postgresqlLogin } from "../shared/psql.ts";
import { type TargetName, targets } from "./targets.ts";

const name = { identity: true, check: badIdentifier } as const;

export type GrantSettings = typeof grantSettings;

export const grantSettings = {
  role: string({ ...name, required: true, description: "Who holds them; `PUBLIC` for everybody." }),
  database: string({ ...name, required: true, description: "The database." }),
  on: oneOf(Object.keys(targets) as TargetName[], {
    required: true,
    identity: true,
    description:
      "`database`, `schema`, one `table` or `sequence`; `all_tables`, `all_sequences` or `all_functions` in the schema, where a new one without the privileges is drift; or `future_tables`, `future_sequences` or `future_functions` for default privileges. Views count as tables.",
  }),
  schema: string({
    ...name,
    optional: true,
    default: "public",
    description: "The schema. Default `public`.",
  }),
  object: string({ ...name, optional: true, description: "Name of the one table or sequence." }),
  creator: string({
    ...name,
    optional: true,
    description: "The role whose future objects are meant. Default: the owner of the database.",
  }),
  ...privilegeSettings,
  ...postgresqlLogin,
  on_remove: onRemove,
};

export function checkGrant({ config, isSet }: ValidateRequest<GrantSettings>): readonly Diagnostic[] {
  const { on } = config;
  if (typeof on !== "string") return [];
  const applies = {
    schema: on !== "database",
    object: targets[on].names !== undefined,
    creator: on.startsWith("future_"),
  };
  if (applies.object && config.object === null)
    return [
      obstacle(
        "object",
        "missing-argument",
        "Missing object",
        "A grant on one object needs its name in object.",
      ),
    ];
  return (["schema", "object", "creator"] as const)
    .filter((setting) => !applies[setting] && isSet(setting) && typeof config[setting] === "string")
    .map((setting) =>
      obstacle(
        setting,
        "inapplicable-setting",
        "Setting does not apply",
        `${setting} means nothing with this value of on. Remove it, or change on.`,
      ),
    );
}
