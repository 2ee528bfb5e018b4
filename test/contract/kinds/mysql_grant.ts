import { invalidDatabaseSettings, mysql } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const prepare = () => mysql("DROP USER IF EXISTS holder@localhost; CREATE USER holder@localhost");
const grant = { user: "holder", database: "life", privileges: ["SELECT"] };
const shows = (text: string) => `${mysql("SHOW GRANTS FOR holder@localhost")} | grep -q '${text}'`;

export const contract: KindContract = {
  type: "conn3x_mysql_grant",
  labTest: "kinds/mysql.test.ts",
  valid: grant,
  invalid: [
    ...invalidDatabaseSettings("user", "host", "database", "table"),
    [{ privileges: ["SELECT (a)"] }, "privileges"],
    [{ database: "*", table: "pages" }, "table"],
  ],
  revokesImported: true,
  importedAs: "holder/life/*",
  labLife: [
    {
      prepare,
      settings: () => grant,
      known: "database",
      edited: () => ({ ...grant, privileges: ["all"] }),
      otherIdentities: { user: "root", host: "%", table: "pages" },
      another: () => ({ ...grant, database: "other" }),
      drift: { script: () => mysql("GRANT UPDATE ON life.* TO holder@localhost"), paths: ["privileges[1]"] },
      proof: () => shows("GRANT SELECT ON .life"),
      vanish: () => mysql("REVOKE ALL ON life.* FROM holder@localhost"),
    },
  ],
  owned: [
    {
      setting: "privileges",
      lab: true,
      prepare,
      settings: () => grant,
      byHand: () => mysql("GRANT UPDATE ON life.* TO holder@localhost"),
      theirs: () => shows("UPDATE"),
      beside: { grant_option: true },
      done: () => shows("GRANT OPTION"),
    },
    {
      setting: "grant_option",
      lab: true,
      prepare,
      settings: () => ({ ...grant, grant_option: false }),
      byHand: () => mysql("GRANT SELECT ON life.* TO holder@localhost WITH GRANT OPTION"),
      theirs: () => shows("GRANT OPTION"),
      beside: { privileges: ["DELETE"] },
      done: () => shows("DELETE"),
    },
  ],
};
