import type { Plain } from "../../../src/values/plain-data.ts";
import { invalidDatabaseSettings, prints, psql, stateOwnershipCase } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const holds = (name: string, condition: string) =>
  prints(psql(`SELECT ${condition} FROM pg_database WHERE datname = '${name}'`, name), "t");

const owned = (setting: string, value: Plain, byHand: string, theirs: string) => ({
  setting,
  lab: true,
  settings: () => ({ name: "owned", [setting]: value }),
  byHand: () => psql(byHand, "owned"),
  theirs: () => holds("owned", theirs),
  beside: { on_remove: "keep" },
});

export const contract: KindContract = {
  type: "conn3x_postgresql_database",
  labTest: "kinds/postgresql.test.ts",
  valid: { name: "a" },
  invalid: [
    ...invalidDatabaseSettings("state", "name", "owner", "encoding", "locale", "template"),
    [{ connection_limit: 1.5 }, "connection_limit"],
    [{ extensions: ["a\nb"] }, "extensions"],
  ],
  labLife: [
    {
      settings: () => ({ name: "life", connection_limit: 5 }),
      known: "name",
      edited: () => ({ name: "life", connection_limit: 6 }),
      another: () => ({ name: "other" }),
      drift: { script: () => psql("ALTER DATABASE life CONNECTION LIMIT 9"), paths: ["connection_limit"] },
      proof: () => holds("life", "datconnlimit = 5"),
      vanish: () => psql("DROP DATABASE life"),
      staysWhenRemoved: true,
    },
  ],
  owned: [
    stateOwnershipCase(psql("CREATE DATABASE unwanted"), holds("unwanted", "true")),
    owned("owner", "postgres", "ALTER DATABASE owned OWNER TO pg_monitor", "datdba = 'pg_monitor'::regrole"),
    owned("connection_limit", 1, "ALTER DATABASE owned CONNECTION LIMIT 2", "datconnlimit = 2"),
    owned("extensions", ["uuid-ossp"], 'DROP EXTENSION "uuid-ossp"', "to_regproc('uuid_nil') IS NULL"),
  ],
};
