/** Tests write-only credentials against real PostgreSQL and MariaDB servers. */
import { beforeAll, expect, test } from "vitest";
import { mysql, psql } from "../../contract/database-cases.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCredentialFixture, first, second, step } from "./credential-fixture.ts";

describeLab("write-only credentials for databases", { timeout: 600_000 }, () => {
  const { lab, host, setUp } = createCredentialFixture("postgresql mariadb-server");
  beforeAll(async () => void (await host().must("systemctl start postgresql mariadb")));

  const servers = [
    {
      family: "postgresql",
      account: "postgresql_role",
      sql: psql,
      admin: "DROP ROLE IF EXISTS admin; CREATE ROLE admin SUPERUSER LOGIN",
      setPassword: (password: string) => `ALTER ROLE admin PASSWORD '${password}'`,
      grant: 'on = "database"\nrole = "app"\ndatabase = "shop"\nprivileges = ["CREATE"]',
      revoke: "REVOKE CREATE ON DATABASE shop FROM app",
      countGrants: "SELECT has_database_privilege('app', 'shop', 'CREATE')::int",
      createAccount: "CREATE ROLE app",
      countAccounts: "SELECT count(*) FROM pg_roles WHERE rolname = 'app'",
    },
    {
      family: "mysql",
      account: "mysql_user",
      sql: mysql,
      admin: "CREATE OR REPLACE USER admin@localhost; GRANT ALL ON *.* TO admin@localhost WITH GRANT OPTION",
      setPassword: (password: string) => `ALTER USER admin@localhost IDENTIFIED BY '${password}'`,
      grant: 'user = "app"\ndatabase = "shop"\nprivileges = ["SELECT"]',
      revoke: "REVOKE SELECT ON shop.* FROM app@localhost",
      countGrants: "SELECT count(*) FROM mysql.db WHERE user = 'app'",
      createAccount: "CREATE USER app@localhost IDENTIFIED BY 'app'",
      countAccounts: "SELECT count(*) FROM mysql.user WHERE user = 'app'",
    },
  ];

  // All kinds pass their credentials through an engine in the same way, so each external runner is tested with one kind.
  const logins = [
    ...servers.map((server) => ({ ...server, runner: "embedded" as const })),
    { ...servers[0]!, runner: "plain" as const },
  ];
  test.each(logins)(
    "imports, repairs and deletes with a rotated $family login ($runner)",
    async ({ runner, ...server }) => {
      const sql = async (text: string) => (await host().must(server.sql(text))).trim();
      await sql(`${server.admin}; ${server.setPassword(first)}; ${server.createAccount}`);
      const login =
        'login_host = "127.0.0.1"\nlogin_user = "admin"\nlogin_password = var.token\non_remove = "delete"';
      const owners =
        step("database", `${server.family}_database`, 'name = "shop"', login) +
        step("account", server.account, 'name = "app"', login);
      const steps = owners + step("grant", `${server.family}_grant`, server.grant, login);
      const { name, address } = host();
      const outside = `provider "conn3x" {
  credentials = { import = { login_host = "127.0.0.1", login_user = "admin", login_password = var.token } }
  ssh {
    private_key_file = "${lab.lab.keyFile}"
    host_key         = "${host().hostKey}"
  }
}
import {
  to = conn3x_${server.account}.test__account["${name}"]
  id = "ssh://deploy@${address}/app"
}`;
      const apply = setUp(runner);
      expect(await apply(steps, first, { outside })).toContain("import");
      expect(await sql(server.countGrants)).toBe("1");
      await sql(server.setPassword(second));
      expect(await apply(steps, second)).toContain("No changes");
      await sql(server.revoke);
      await apply(steps, second);
      expect(await sql(server.countGrants)).toBe("1");
      await apply(owners, second);
      expect(await sql(server.countGrants)).toBe("0");
      await apply(owners, second, { args: ["-destroy"] });
      expect(await sql(server.countAccounts)).toBe("0");
    },
  );
});
