/** @module Declares the claims of `postgresql_grant`, so that a grant on all tables is compared with a grant on one. */
import { type Claim, knownStrings, type Planned, type RealNames } from "../../framework/index.ts";
import { claimExisting, claimOnServer } from "../shared/claims.ts";
import type { GrantSettings } from "./schema.ts";

/** The privileges that `ALL` includes on every supported server. PostgreSQL 17 adds MAINTAIN for tables. */
const allPrivileges = {
  table: ["DELETE", "INSERT", "REFERENCES", "SELECT", "TRIGGER", "TRUNCATE", "UPDATE"],
  sequence: ["SELECT", "UPDATE", "USAGE"],
};

/** Returns the claims of a grant: its privileges, and the role and the database that it needs. */
export const claimGrant = (
  grant: Planned<GrantSettings>,
  realNames: RealNames | undefined,
  existing: readonly string[] = [],
): readonly Claim[] =>
  claimOnServer(grant, realNames, [...claimRequirements(grant), ...claimPrivileges(grant, existing)]);

/** Returns the objects that must exist for a grant. A step that only revokes privileges can precede their removal. */
const claimRequirements = ({
  role,
  creator,
  database,
  privileges,
}: Planned<GrantSettings>): readonly Claim[] =>
  knownStrings(privileges).length === 0
    ? []
    : [
        ...claimExisting("role", [role], "role"),
        ...claimExisting("role", knownStrings([creator]), "creator"),
        ...claimExisting("database", [database], "database"),
      ];

/** @param existing the key segments of the tables or sequences on which the role already has privileges */
function claimPrivileges(grant: Planned<GrantSettings>, existing: readonly string[]): readonly Claim[] {
  const { role, database, schema, on, object, creator, privileges, grant_option } = grant;
  if (!Array.isArray(privileges) || typeof grant_option !== "boolean") return [];
  const names = knownStrings(privileges).map((name) => name.toUpperCase().replace(/^TEMP$/, "TEMPORARY"));
  if (names.length < privileges.length) return [];
  const type = (["table", "sequence"] as const).find((name) => on === name || on === `all_${name}s`);
  const hasAll = names.some((name) => name.startsWith("ALL"));
  const value = `${(hasAll && type ? allPrivileges[type] : [...new Set(names)].sort()).join()} ${grant_option}`;
  const key = [
    `database:${database}`,
    ...(on === "database" ? [] : [`schema:${String(schema)}`]),
    `${type ?? on} grants to:${role === "public" ? "PUBLIC" : role}`,
  ];
  const setting = "privileges";
  if (on === type)
    return [{ key: [...key, `${type}:${String(object)}`], role: "sets", value, identifies: true, setting }];
  if (type !== undefined)
    return [
      { key, role: "sets", value, scope: "recursive", owns: "parts", setting },
      ...existing.map((part): Claim => ({ key: [...key, part], role: "needs", exists: true, setting })),
    ];
  // The meaning of ALL for the other objects depends on the server.
  return [
    {
      key: on.startsWith("future_") ? [...key, `creator:${String(creator ?? "(the owner)")}`] : key,
      ...(!hasAll && { value }),
      role: "sets",
      identifies: true,
      setting,
    },
  ];
}
