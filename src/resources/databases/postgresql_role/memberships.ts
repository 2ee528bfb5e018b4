/**
 * @module Reads and changes the memberships of a PostgreSQL role. From PostgreSQL 16, a role can have one membership in a
 * group for each grantor, and each has its own INHERIT option (see GRANT in the PostgreSQL manual).
 */
import { jsonObject, quoteIdentifier } from "../shared/psql.ts";

/** A row of `pg_auth_members`. */
export interface Membership {
  readonly group: string;
  /** The role that granted the membership. It is null before PostgreSQL 16, where REVOKE ignores it. */
  readonly grantor: string | null;
  /**
   * The INHERIT option. It is null before PostgreSQL 16, and for a membership that only lets the role administer the
   * group, such as the one that CREATE ROLE gives to the creator.
   */
  readonly inherits: boolean | null;
}

/** An SQL expression for the memberships of the role `r`. The options are read as JSON, because older servers lack them. */
export const membershipsQuery = `ARRAY(SELECT ${jsonObject({
  group: "pg_get_userbyid(roleid)",
  grantor: "CASE WHEN options ? 'inherit_option' THEN pg_get_userbyid(grantor) END",
  inherits: `CASE WHEN NOT options @> '{"inherit_option": false, "set_option": false}' THEN options -> 'inherit_option' END`,
})} FROM pg_auth_members m, to_jsonb(m) options WHERE member = r.oid ORDER BY 1)`;

const grantedBy = ({ grantor }: Membership): string =>
  grantor === null ? "" : ` GRANTED BY ${quoteIdentifier(grantor)}`;

/** @param role the quoted name of the member */
export const buildRevokeStatement = (role: string, membership: Membership): string =>
  `REVOKE ${quoteIdentifier(membership.group)} FROM ${role}${grantedBy(membership)};`;

/** Returns the statements that give each membership the INHERIT option of its role. */
export const buildInheritStatements = (
  role: string,
  memberships: readonly Membership[],
  inherit: boolean,
): readonly string[] =>
  memberships
    .filter(({ inherits }) => inherits === !inherit)
    .map((one) => `GRANT ${quoteIdentifier(one.group)} TO ${role} WITH INHERIT ${inherit}${grantedBy(one)};`);
