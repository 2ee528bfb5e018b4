/** @module The themes whose steps manage database servers. */
import { optional, type Theme } from "./theme.ts";

const psql = "runuser -u postgres -- /usr/lib/postgresql/*/bin/psql -XAtq -F ' '";
const privileges = [["SELECT"], ["INSERT", "SELECT"]];
const limit = optional(5, 6);

const postgresql: Theme = {
  name: "postgresql",
  packages: "postgresql",
  prepare: "systemctl start postgresql",
  restore: `${psql} <<'END'
DROP DATABASE IF EXISTS d0; DROP DATABASE IF EXISTS d1; DROP ROLE IF EXISTS r0, r1, r2;
CREATE ROLE r0; CREATE DATABASE d0;
\\c d0
CREATE TABLE t1 (a int); CREATE TABLE t2 (a int);
END`,
  probe: `${psql} -d d0 <<'END'
SELECT 'role:' || rolname, rolcanlogin, rolconnlimit, rolcreatedb,
  ARRAY(SELECT roleid::regrole::text FROM pg_auth_members WHERE member = r.oid ORDER BY 1) FROM pg_roles r;
SELECT 'database:' || datname, datdba::regrole, datconnlimit FROM pg_database;
SELECT 'grant:' || grantee, table_name, privilege_type FROM information_schema.table_privileges
  WHERE table_schema = 'public' ORDER BY 1, 2, 3;
SELECT 'grant:default', defaclobjtype, defaclacl FROM pg_default_acl ORDER BY 2;
END`,
  templates: [
    ["postgresql_role", { name: ["r0", "r1", "r2"], login: optional(true, false), connection_limit: limit }],
    ["postgresql_role", { name: ["r1", "r2"], member_of: [[], ["r0"]] }],
    ["postgresql_database", { name: ["d1"], owner: optional("r0"), connection_limit: limit }],
    ["postgresql_grant", { role: ["r0"], database: ["d0"], on: ["all_tables", "future_tables"], privileges }],
    ["postgresql_grant", { role: ["r0"], database: ["d0"], on: ["table"], object: ["t1", "t2"], privileges }],
  ],
  manualChanges: ["REVOKE ALL ON t1 FROM r0", "ALTER ROLE r1 CONNECTION LIMIT 9"].map(
    (statement) => `${psql} -d d0 -c '${statement}'`,
  ),
};

const mysql: Theme = {
  name: "mysql",
  packages: "mariadb-server",
  prepare: "systemctl start mariadb",
  restore: `mysql -e 'DROP DATABASE IF EXISTS d0; DROP DATABASE IF EXISTS d1; DROP USER IF EXISTS u0@localhost, u1@localhost;
CREATE USER u0@localhost; CREATE DATABASE d0; CREATE TABLE d0.t1 (a int)'`,
  probe: String.raw`mysql -N <<'END' | tr '\t' ' '
SELECT CONCAT('role:', user), max_user_connections, plugin FROM mysql.user;
SELECT CONCAT('database:', schema_name), default_collation_name FROM information_schema.schemata;
SELECT 'grant:schema', grantee, table_schema, privilege_type FROM information_schema.schema_privileges ORDER BY 2, 3, 4;
SELECT 'grant:table', grantee, table_name, privilege_type FROM information_schema.table_privileges ORDER BY 2, 3, 4;
END`,
  templates: [
    ["mysql_user", { name: ["u0", "u1"], plugin: ["unix_socket"], connection_limit: limit }],
    ["mysql_database", { name: ["d0", "d1"], collation: optional("utf8mb4_bin", "utf8mb4_unicode_ci") }],
    ["mysql_grant", { user: ["u0"], database: ["d0"], table: optional("t1"), privileges }],
  ],
  manualChanges: ["mysql -e 'REVOKE SELECT ON d0.* FROM u0@localhost'", "mysql -e 'DROP DATABASE d1'"],
};

/** The themes for the database kinds. */
export const databaseThemes: readonly Theme[] = [postgresql, mysql];
