/** @module Declares the claims of `postgresql_grant`, so that a grant on all tables is compared with a grant on one. */
import { type Claim, knownStrings, type Planned, type RealNames } from "../../framework/index.ts";
import type { GrantSettings } from "./schema.ts";

/** The privileges that `ALL` includes on every supported server. PostgreSQL 17 adds MAINTAIN for tables. */
const allPrivileges = {
  table: ["DELETE", "INSERT", "REFERENCES", "SELECT", "TRIGGER", "TRUNCATE", "UPDATE"],
  sequence: ["SELECT", "UPDATE", "USAGE"],
};

/**
 * Returns the claims of a grant on tables or sequences. The server is named by its connection settings and, once it has
 * been read, also by its cluster ID, so that steps match however they connect.
 */
export function claimGrant(
  grant: Planned<GrantSettings>,
  realNames: RealNames | undefined,
): readonly Claim[] {
  const { role, database, schema, on, object, privileges, grant_option } = grant;
  const type = (["table", "sequence"] as const).find((name) => on === name || on === `all_${name}s`);
  if (type === undefined || !Array.isArray(privileges) || typeof grant_option !== "boolean") return [];
  const names = knownStrings(privileges).map((name) => name.toUpperCase());
  if (names.length < privileges.length) return [];
  const hasAll = names.some((name) => name.startsWith("ALL"));
  const value = `${(hasAll ? allPrivileges[type] : [...new Set(names)].sort()).join()} ${grant_option}`;
  const cluster = / on server (\S+)$/.exec(Object.values(realNames ?? {})[0] ?? "")?.[1];
  const address = `${String(grant.login_host ?? "localhost")}:${String(grant.login_port ?? "default")}`;
  return [address, ...(cluster === undefined ? [] : [cluster])].map((server): Claim => {
    const grantee = role === "public" ? "PUBLIC" : role;
    const key = [
      `server:${server}`,
      `database:${database}`,
      `schema:${String(schema)}`,
      `${type} grants to:${grantee}`,
    ];
    return on === type
      ? { key: [...key, `${type}:${String(object)}`], value, setting: "privileges" }
      : { key, value, scope: "recursive", setting: "privileges" };
  });
}
