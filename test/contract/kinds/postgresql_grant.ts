import { invalidDatabaseSettings, prints, psql } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const prepare = () => psql("DROP TABLE IF EXISTS life, other; CREATE TABLE life (); CREATE TABLE other ()");
const grant = {
  role: "pg_monitor",
  database: "postgres",
  on: "table",
  object: "life",
  privileges: ["SELECT"],
};
const hasPrivilege = (privilege: string) =>
  prints(psql(`SELECT has_table_privilege('pg_monitor', 'life', '${privilege}')`), "t");

export const contract: KindContract = {
  type: "conn3x_postgresql_grant",
  labTest: "kinds/postgresql.test.ts",
  valid: grant,
  invalid: [
    ...invalidDatabaseSettings("role", "database", "on", "schema", "object", "creator"),
    [{ privileges: ["SELECT, INSERT"] }, "privileges"],
    [{ object: null }, "object"],
    [{ on: "all_tables" }, "object"],
    [{ creator: "somebody" }, "creator"],
  ],
  revokesImported: true,
  importedAs: "pg_monitor/postgres/table/public/life",
  labLife: [
    {
      prepare,
      settings: () => grant,
      known: "object",
      edited: () => ({ ...grant, privileges: ["insert"] }),
      otherIdentities: { role: "PUBLIC", database: "template1", on: "sequence", schema: "other" },
      another: () => ({ ...grant, object: "other" }),
      drift: { script: () => psql("GRANT UPDATE ON life TO pg_monitor"), paths: ["privileges[1]"] },
      proof: () => `${hasPrivilege("SELECT")} && ! ${hasPrivilege("UPDATE")}`,
      vanish: () => psql("REVOKE ALL ON life FROM pg_monitor"),
    },
  ],
  owned: [
    {
      setting: "privileges",
      lab: true,
      prepare,
      settings: () => grant,
      byHand: () => psql("GRANT UPDATE ON life TO pg_monitor"),
      theirs: () => hasPrivilege("UPDATE"),
      beside: { grant_option: true },
      done: () => hasPrivilege("SELECT WITH GRANT OPTION"),
    },
    {
      setting: "grant_option",
      lab: true,
      prepare,
      settings: () => ({ ...grant, grant_option: false }),
      byHand: () => psql("GRANT SELECT ON life TO pg_monitor WITH GRANT OPTION"),
      theirs: () => hasPrivilege("SELECT WITH GRANT OPTION"),
      beside: { privileges: ["SELECT", "DELETE"] },
      done: () => hasPrivilege("DELETE"),
    },
  ],
};
