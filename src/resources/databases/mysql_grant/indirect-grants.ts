/** @module Reads the privileges that reach a MySQL account through a role, PUBLIC or a database pattern. */
import { groupRowsByTag, selectByDialect } from "../shared/mysql.ts";

/** A privilege of a grantee, which is spelled `'NAME'@'HOST'`. The database and the table are empty if it covers all. */
export interface ServerPrivilege {
  readonly grantee: string;
  readonly database: string;
  readonly table: string;
  readonly privilege: string;
}

const grantee = (user: string, host: string): string => `CONCAT('''', ${user}, '''@''', ${host}, '''')`;

/** MariaDB's privileges in the order of their bits (`sql/privilege.h`). `information_schema` omits a role's global ones. */
const accessBits =
  "SELECT,INSERT,UPDATE,DELETE,CREATE,DROP,RELOAD,SHUTDOWN,PROCESS,FILE,GRANT OPTION,REFERENCES,INDEX,ALTER,SHOW DATABASES,SUPER,CREATE TEMPORARY TABLES,LOCK TABLES,EXECUTE,REPLICATION SLAVE,BINLOG MONITOR,CREATE VIEW,SHOW VIEW,CREATE ROUTINE,ALTER ROUTINE,CREATE USER,EVENT,TRIGGER,CREATE TABLESPACE,DELETE HISTORY";

const isRole = `(GRANTEE LIKE '%@''''' /*!80000 OR HEX(GRANTEE) IN (SELECT HEX(${grantee("FROM_USER", "FROM_HOST")}) FROM mysql.role_edges) */)`;

/** The query for all memberships, the privileges of all roles, and all grants on patterns. MySQL 5.7 has no roles. */
export const indirectGrantsQuery = `SELECT 'member', '', '' /*!80000 UNION SELECT 'member', ${grantee("TO_USER", "TO_HOST")}, ${grantee("FROM_USER", "FROM_HOST")} FROM mysql.role_edges */ /*M! UNION SELECT 'member', ${grantee("User", "Host")}, ${grantee("Role", "''")} FROM mysql.roles_mapping */;
${selectByDialect({
  mysql: `SELECT 'indirect', GRANTEE, '', '', PRIVILEGE_TYPE FROM information_schema.USER_PRIVILEGES`,
  mariadb: `SELECT 'indirect', ${grantee("User", "Host")}, '', '', MAKE_SET(JSON_VALUE(Priv, '$.access') & 0x3FFFFFFF, '${accessBits.replaceAll(",", "','")}') FROM mysql.global_priv WHERE Host = ''`,
})};
SELECT 'indirect', GRANTEE, TABLE_SCHEMA, '', PRIVILEGE_TYPE FROM information_schema.SCHEMA_PRIVILEGES WHERE ${isRole} OR REPLACE(TABLE_SCHEMA, '\\\\_', '') REGEXP '[%_]';
SELECT 'indirect', GRANTEE, TABLE_SCHEMA, TABLE_NAME, PRIVILEGE_TYPE FROM information_schema.TABLE_PRIVILEGES WHERE ${isRole};`;

/** Returns a function that lists the privileges of an account and of all its roles, including nested ones. */
export function parseIndirectGrants(
  rows: readonly string[],
): (account: string) => readonly ServerPrivilege[] {
  const tagged = groupRowsByTag(rows);
  const memberships = Map.groupBy(tagged("member"), ([member]) => member!);
  const privileges = Map.groupBy(
    tagged("indirect").flatMap(([grantee = "", database = "", table = "", names = ""]) =>
      names.split(",").map((privilege) => ({ grantee, database, table, privilege })),
    ),
    ({ grantee }) => grantee,
  );
  return (account) => {
    const reached = new Set([account, "'PUBLIC'@''"]);
    for (const member of reached) for (const [, role] of memberships.get(member) ?? []) reached.add(role!);
    return [...reached].flatMap((name) => privileges.get(name) ?? []);
  };
}

/** Checks whether a database name of GRANT matches a database. It does not backtrack, because the host supplies the pattern. */
export function matchesDatabase(pattern: string, database: string): boolean {
  const letters = [...database];
  let ends = [0];
  for (const token of pattern.match(/\\?./gsu) ?? [])
    ends =
      token === "%"
        ? [...letters.keys(), letters.length].filter((end) => end >= (ends[0] ?? Infinity))
        : ends
            .filter((end) => token === "_" || letters[end] === token.replace(/^\\/, ""))
            .map((end) => end + 1);
  return ends.includes(letters.length);
}
