import type { Plain } from "../../../src/values/plain-data.ts";
import { invalidDatabaseSettings, prints, psql, stateOwnershipCase } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const holds = (name: string, condition: string) =>
  prints(psql(`SELECT ${condition} FROM pg_roles WHERE rolname = '${name}'`), "t");

const owned = (setting: string, value: Plain, byHand: string, theirs: string) => ({
  setting,
  lab: true,
  settings: () => ({ name: "owned", [setting]: value }),
  byHand: () => psql(byHand),
  theirs: () => holds("owned", theirs),
  beside: { on_remove: "keep" },
});

export const contract: KindContract = {
  type: "conn3x_postgresql_role",
  labTest: "kinds/postgresql.test.ts",
  valid: { name: "a" },
  invalid: [
    ...invalidDatabaseSettings("state", "password", "valid_until"),
    [{ name: "ä".repeat(32) }, "name"],
    [{ password: "ﬁve" }, "password"],
    [{ connection_limit: -2 }, "connection_limit"],
    [{ member_of: [""] }, "member_of"],
    [{ settings: { "a;b": "c" } }, "settings"],
  ],
  labLife: [
    {
      settings: () => ({ name: "life", connection_limit: 5, member_of: ["pg_monitor"] }),
      known: "name",
      edited: () => ({ name: "life", connection_limit: 6 }),
      another: () => ({ name: "other" }),
      drift: { script: () => psql("ALTER ROLE life CONNECTION LIMIT 9"), paths: ["connection_limit"] },
      proof: () => holds("life", "rolconnlimit = 5 AND pg_has_role(oid, 'pg_monitor', 'MEMBER')"),
      vanish: () => psql("DROP ROLE life"),
      staysWhenRemoved: true,
    },
  ],
  owned: [
    stateOwnershipCase(psql("CREATE ROLE unwanted"), holds("unwanted", "true")),
    owned("login", false, "ALTER ROLE owned LOGIN", "rolcanlogin"),
    owned("superuser", true, "ALTER ROLE owned NOSUPERUSER", "NOT rolsuper"),
    owned("create_database", false, "ALTER ROLE owned CREATEDB", "rolcreatedb"),
    owned("create_role", false, "ALTER ROLE owned CREATEROLE", "rolcreaterole"),
    owned("replication", false, "ALTER ROLE owned REPLICATION", "rolreplication"),
    owned("bypass_rls", false, "ALTER ROLE owned BYPASSRLS", "rolbypassrls"),
    owned("inherit", false, "ALTER ROLE owned INHERIT", "rolinherit"),
    owned("connection_limit", 1, "ALTER ROLE owned CONNECTION LIMIT 2", "rolconnlimit = 2"),
    owned(
      "valid_until",
      "2040-01-01",
      "ALTER ROLE owned VALID UNTIL 'infinity'",
      "rolvaliduntil = 'infinity'",
    ),
    owned("member_of", [], "GRANT pg_monitor TO owned", "pg_has_role(oid, 'pg_monitor', 'MEMBER')"),
    owned("settings", {}, "ALTER ROLE owned SET work_mem = '8MB'", "rolconfig = '{work_mem=8MB}'"),
  ],
};
