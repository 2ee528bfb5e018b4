/** @module Finds the privileges that a PostgreSQL role has through PUBLIC, a group or a grantor other than the owner. */
import { jsonObject } from "../shared/psql.ts";
import { type GrantObjectSelector, type GrantObjectTypeName, targets } from "./grant-object-types.ts";

/** The predefined roles that have privileges on all objects of a type, by its letter in `acldefault`. */
const predefinedPrivileges = `VALUES ('r', 'pg_read_all_data', '{SELECT}'::text[]), ('r', 'pg_write_all_data', '{INSERT,UPDATE,DELETE}'), ('s', 'pg_read_all_data', '{SELECT}'), ('s', 'pg_write_all_data', '{UPDATE}')`;

/**
 * Returns a query for each `IndirectPrivilege`. A membership without inheritance counts if it allows SET ROLE, which
 * does not help to connect. Superusers and `pg_database_owner` are left out, because no grant limits them.
 *
 * @param role an SQL expression for the OID of the role
 */
export function buildIndirectQuery(
  grant: GrantObjectSelector & { readonly on: GrantObjectTypeName },
  role: string,
): string {
  const { aclType, objects, databaseDefaults } = targets[grant.on];
  const modes =
    grant.on === "database"
      ? "'USAGE'"
      : "CASE WHEN current_setting('server_version_num')::int < 160000 THEN 'MEMBER' ELSE 'USAGE, SET' END";
  return `SELECT DISTINCT ${jsonObject({ privilege: "privilege", source: "coalesce(source.rolname, 'PUBLIC')" })}
FROM (SELECT privilege_type, CASE WHEN grantee = ${role} THEN grantor ELSE grantee END, grantee
  FROM (SELECT acl, owner FROM (${objects(grant)}) objects${databaseDefaults ? ` UNION ALL SELECT acl, owner FROM (${databaseDefaults(grant)}) defaults` : ""}) lists, aclexplode(acl)
  WHERE owner <> ${role} AND (grantee <> ${role} OR grantor <> owner)
  UNION SELECT unnest(privileges), oid, oid FROM (${predefinedPrivileges}) predefined (type, rolname, privileges) JOIN pg_roles USING (rolname) WHERE type = '${aclType}'
) entries (privilege, source_oid, grantee)
JOIN pg_roles member ON member.oid = ${role} AND NOT member.rolsuper LEFT JOIN pg_roles source ON source.oid = source_oid
WHERE grantee = 0 OR (source.rolname <> 'pg_database_owner' AND pg_has_role(member.oid, grantee, ${modes}))`;
}
