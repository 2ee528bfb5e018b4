import { invalidDatabaseSettings, mysql, stateOwnershipCase } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const shows = (name: string, text: string) => `${mysql(`SHOW CREATE DATABASE ${name}`)} | grep -q ${text}`;

export const contract: KindContract = {
  type: "conn3x_mysql_database",
  labTest: "kinds/mysql.test.ts",
  valid: { name: "a" },
  invalid: invalidDatabaseSettings("state", "name", "character_set", "collation"),
  labLife: [
    {
      settings: () => ({ name: "life", character_set: "utf8" }),
      known: "name",
      edited: () => ({ name: "life", collation: "ascii_bin" }),
      another: () => ({ name: "other" }),
      drift: { script: () => mysql("ALTER DATABASE life CHARACTER SET latin1"), paths: ["character_set"] },
      proof: () => shows("life", "utf8mb3"),
      vanish: () => mysql("DROP DATABASE life"),
      staysWhenRemoved: true,
    },
  ],
  owned: [
    stateOwnershipCase(mysql("CREATE DATABASE unwanted"), shows("unwanted", "unwanted")),
    ...Object.entries({ character_set: "ascii", collation: "ascii_bin" }).map(([setting, value]) => ({
      setting,
      lab: true,
      settings: () => ({ name: "owned", [setting]: value }),
      byHand: () => mysql("ALTER DATABASE owned COLLATE latin1_bin"),
      theirs: () => shows("owned", "latin1_bin"),
      beside: { on_remove: "delete" },
    })),
  ],
};
