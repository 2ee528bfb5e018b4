/**
 * @module Settings of `conn3x_postgresql_grant`.
 */

import {
  type Diagnostic,
  errorAt,
  oneOf,
  onRemove,
  string,
  type ValidateRequest,
} from "../../framework/index.ts";
import { privilegeSettings } from "../shared/privileges.ts";
import { postgresqlLogin, validateIdentifier } from "../shared/psql.ts";
import { type GrantObjectTypeName, targets } from "./grant-object-types.ts";

const name = { identity: true, check: validateIdentifier } as const;

/** The options of a role that depends on the database's owner, which an earlier step of the run may change. */
const recordedRole = { computed: true, observed: true, recorded: true, volatile: true } as const;

export type GrantSettings = typeof grantSettings;

export const grantSettings = {
  role: string({
    ...name,
    required: true,
    description: "The role that receives the privileges, or `PUBLIC` for all roles.",
  }),
  database: string({
    ...name,
    required: true,
    description: "The name of the database that the privileges apply to.",
  }),
  on: oneOf(Object.keys(targets) as GrantObjectTypeName[], {
    required: true,
    identity: true,
    description:
      "The type of object that the privileges apply to. Use `database`, `schema`, `table` or `sequence` for a single object. Use `all_tables`, `all_sequences` or `all_functions` for all existing objects of that type in the schema. Use `future_tables`, `future_sequences` or `future_functions` to set default privileges. Views are treated as tables.",
  }),
  schema: string({
    ...name,
    optional: true,
    default: "public",
    description: "The name of the schema that the privileges apply to. Defaults to `public`.",
  }),
  object: string({
    ...name,
    optional: true,
    description: "The name of the table or sequence. Required if `on` is `table` or `sequence`.",
  }),
  creator: string({
    ...name,
    optional: true,
    description:
      "The role that will create the objects. Default privileges apply only to objects that this role creates. Defaults to the owner of the database. After the owner has changed, the next plan replaces the step, which moves the privileges to the new owner.",
  }),
  default_creator: string({
    ...recordedRole,
    description: "The role for which the default privileges were set, if `creator` is omitted.",
  }),
  database_owner: string({
    ...recordedRole,
    internal: true,
    description:
      "The current owner of the database, if the step sets default privileges and omits `creator`.",
  }),
  ...privilegeSettings,
  ...postgresqlLogin,
  on_remove: {
    ...onRemove,
    description:
      "The effect of removing the step: `delete` or `keep`. By default, the privileges are revoked, even if they were adopted. An adopted grant to `PUBLIC` keeps the privileges that PostgreSQL gives to `PUBLIC` by default. A destroy keeps adopted privileges.",
  },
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
      errorAt(
        "object",
        "missing-argument",
        "Missing required setting",
        'The setting "object" is required for a grant on a single table or sequence. Set it to the name of that table or sequence.',
      ),
    ];
  return (["schema", "object", "creator"] as const)
    .filter((setting) => !applies[setting] && isSet(setting) && typeof config[setting] === "string")
    .map((setting) =>
      errorAt(
        setting,
        "inapplicable-setting",
        "Setting does not apply",
        `The setting "${setting}" has no effect with this value of "on". Remove it, or change "on".`,
      ),
    );
}
