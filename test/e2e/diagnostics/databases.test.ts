/** Triggers the diagnostic codes of the MySQL and PostgreSQL kinds. */
import { beforeAll, describe } from "vitest";
import { mysql, psql } from "../../contract/database-cases.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { installScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of databases", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);
  const startServer = (packages: string, service: string) =>
    beforeAll(() => lab.hosts[0].must(`${installScript(packages)} && systemctl start ${service}`), 500_000);

  triggers("mysql_grant", "table-requires-database", {
    settings: 'user = "app"; database = "*"; table = "pages"; privileges = ["SELECT"]',
    detail: '"table" cannot be used with database = "*"',
  });
  triggers("mysql_user", "anonymous-database-account", {
    settings: 'name = ""',
    detail: "matches every user",
  });
  const grant = 'role = "app"; database = "postgres"';
  triggers("postgresql_grant", "missing-argument", {
    settings: `${grant}; on = "table"; privileges = ["SELECT"]`,
    detail: '"object" is required',
  });
  triggers("postgresql_grant", "inapplicable-setting", {
    settings: `${grant}; on = "database"; object = "pages"; privileges = ["CONNECT"]`,
    detail: '"object" has no effect',
  });

  describe("with MariaDB", () => {
    startServer("mariadb-server", "mariadb");

    triggers("mysql_user", "password-ignored", {
      settings: 'name = "app"; plugin = "unix_socket"; password = "some-word"',
      detail: "does not use a password",
    });
    triggers("mysql_user", "account-without-password", {
      settings: 'name = "app"',
      detail: "without a password",
    });
    triggers("mysql_user", "password-may-be-logged", {
      setUp: mysql("INSTALL SONAME 'simple_password_check'"),
      settings: 'name = "app"; password = "Some-word-1"',
      detail: "strict_password_validation is enabled",
      cleanUp: mysql("UNINSTALL SONAME 'simple_password_check'"),
    });
    triggers("mysql_user", "database-lockout", {
      settings: 'name = "root"; locked = true',
      detail: "the account that Conn3x uses",
    });
    triggers("mysql_user", "referenced-object-not-found", {
      settings: 'name = "app"; plugin = "unix_sockte"',
      detail: 'Did you mean "unix_socket"',
    });
    triggers("mysql_database", "referenced-object-not-found", {
      settings: 'name = "wiki"; character_set = "utf8mb5"',
      detail: 'The character set "utf8mb5"',
    });
    triggers("mysql_grant", "referenced-object-not-found", {
      settings: 'user = "nobody"; database = "mysql"; privileges = ["SELECT"]',
      detail: "in user does not exist",
    });
    triggers("mysql_database", "system-database", {
      settings: 'name = "mysql"; state = "absent"',
      detail: "Conn3x will not drop it",
    });
    triggers("mysql_grant", "undeclared-column-privileges", {
      setUp: mysql("CREATE USER clerk@localhost; GRANT SELECT (Host) ON mysql.db TO clerk@localhost"),
      settings: 'user = "clerk"; database = "mysql"; table = "db"; privileges = []',
      detail: "SELECT (Host) ON db",
    });
    triggers("mysql_grant", "overlapping-database-grant", {
      setUp: mysql("CREATE USER lender@localhost; GRANT INSERT ON `lib\\_a_b`.* TO lender@localhost"),
      settings: 'user = "lender"; database = "lib_a_b"; privileges = ["SELECT"]',
      detail: "`lib\\_a_b`.* with different privileges (INSERT)",
    });
    triggers("mysql_grant", "wildcard-database-grant", {
      setUp: mysql("CREATE USER shopper@localhost; GRANT SELECT ON shop_a.* TO shopper@localhost"),
      settings: 'user = "shopper"; database = "shop_a"; privileges = ["SELECT"]',
      detail: "matches any character",
    });
    triggers("mysql_grant", "indirect-database-access", {
      setUp: mysql(
        "CREATE USER aide@localhost; CREATE ROLE staff; GRANT SELECT ON wiki.* TO staff; GRANT staff TO aide@localhost",
      ),
      settings: 'user = "aide"; database = "wiki"; privileges = []',
      detail: "SELECT through staff",
    });
    triggers("mysql_grant", "removal-widens-access", {
      setUp: mysql("CREATE USER capped@localhost; GRANT DROP ON `va%`.* TO capped@localhost"),
      earlier: 'user = "capped"; database = "vault"; privileges = ["SELECT"]',
      detail: "would give the account DROP",
    });
    triggers("mysql_grant", "database-lockout", {
      settings: 'user = "root"; database = "*"; privileges = ["SELECT"]',
      detail: "revoke privileges from the account that Conn3x uses",
    });
    triggers("mysql_grant", "unknown-privilege", {
      setUp: mysql("CREATE USER reader@localhost"),
      settings: 'user = "reader"; database = "mysql"; privileges = ["SELCT"]',
      detail: 'Did you mean "SELECT"',
    });
  });

  describe("with PostgreSQL", () => {
    startServer("postgresql", "postgresql");

    triggers("postgresql_database", "in-place-update-unsupported", {
      setUp: psql("CREATE DATABASE wiki TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'"),
      settings: 'name = "wiki"; encoding = "LATIN1"',
      detail: "The encoding of the existing database is UTF8",
    });
    triggers("postgresql_role", "referenced-object-not-found", {
      settings: 'name = "app"; member_of = ["pg_monitr"]',
      detail: 'Did you mean "pg_monitor"',
    });
    triggers("postgresql_database", "referenced-object-not-found", {
      settings: 'name = "shop"; owner = "postgers"',
      detail: 'Did you mean "postgres"',
    });
    triggers("postgresql_grant", "referenced-object-not-found", {
      settings: 'role = "pg_monitr"; database = "postgres"; on = "database"; privileges = ["CONNECT"]',
      detail: 'Did you mean "pg_monitor"',
    });
    triggers("postgresql_database", "system-database", {
      settings: 'name = "template1"; state = "absent"',
      detail: "Conn3x will not drop it",
    });
    triggers("postgresql_database", "database-lockout", {
      setUp: psql("CREATE ROLE warden LOGIN PASSWORD 'warden-word'"),
      settings:
        'name = "postgres"; connection_limit = 0; login_host = "127.0.0.1"; login_user = "warden"; login_password = "warden-word"',
      detail: "too few connections",
    });
    triggers("postgresql_role", "database-lockout", {
      settings: 'name = "postgres"; login = false',
      detail: "the account that Conn3x uses",
    });
    triggers("postgresql_grant", "database-connection-not-allowed", {
      settings: 'role = "pg_monitor"; database = "template0"; on = "schema"; privileges = ["USAGE"]',
      detail: "does not accept connections",
    });
    triggers("postgresql_grant", "undeclared-column-privileges", {
      setUp: psql("CREATE ROLE clerk; CREATE TABLE prices (net int); GRANT SELECT (net) ON prices TO clerk"),
      settings: 'role = "clerk"; database = "postgres"; on = "table"; object = "prices"; privileges = []',
      detail: "SELECT (net) ON prices",
    });
    triggers("postgresql_grant", "indirect-database-access", {
      settings: 'role = "pg_monitor"; database = "postgres"; on = "database"; privileges = []',
      detail: "CONNECT, TEMPORARY through PUBLIC",
    });
    triggers("postgresql_grant", "unknown-privilege", {
      settings: 'role = "pg_monitor"; database = "postgres"; on = "database"; privileges = ["SELECT"]',
      detail: "SELECT cannot be granted",
    });
  });
});
