import type { Plain } from "../../../src/values/plain-data.ts";
import { invalidDatabaseSettings, mysql, stateOwnershipCase } from "../database-cases.ts";
import type { KindContract } from "../kind-contract.ts";

const shows = (name: string, text: string) =>
  `${mysql(`SHOW CREATE USER ${name}@localhost`)} | grep -q '${text}'`;

const owned = (setting: string, value: Plain, clause: string) => ({
  setting,
  lab: true,
  settings: () => ({
    name: "owned",
    ...(setting === "plugin" ? { locked: true } : { password: "hush-hush" }),
    [setting]: value,
  }),
  byHand: () => mysql(`ALTER USER owned@localhost ${clause}`),
  theirs: () => shows("owned", clause),
  beside: { on_remove: "delete" },
});

export const contract: KindContract = {
  type: "conn3x_mysql_user",
  labTest: "kinds/mysql.test.ts",
  valid: { name: "a" },
  invalid: [
    ...invalidDatabaseSettings("state", "name", "host", "password", "plugin"),
    [{ connection_limit: -1 }, "connection_limit"],
  ],
  labLife: [
    {
      settings: () => ({ name: "life", password: "first-word" }),
      known: "name",
      edited: () => ({ name: "life", password: "second-word" }),
      otherIdentities: { host: "%" },
      another: () => ({ name: "other", password: "second-word" }),
      drift: {
        script: () => mysql("ALTER USER life@localhost IDENTIFIED BY 'by hand'"),
        paths: ["password_intact"],
      },
      proof: () => "mysql -ulife -pfirst-word -e 'DO 1'",
      vanish: () => mysql("DROP USER life@localhost"),
      staysWhenRemoved: "disabled",
    },
  ],
  owned: [
    stateOwnershipCase(mysql("CREATE USER unwanted@localhost"), shows("unwanted", "unwanted")),
    owned("plugin", "mysql_native_password", "IDENTIFIED VIA unix_socket"),
    owned("locked", false, "ACCOUNT LOCK"),
    owned("require_tls", false, "REQUIRE SSL"),
    owned("connection_limit", 1, "WITH MAX_USER_CONNECTIONS 2"),
  ],
};
