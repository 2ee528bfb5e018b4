/** Tests the MySQL kinds against Debian's MariaDB. */
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { quote } from "../../../src/host/shell/script.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { mysql } from "../../contract/database-cases.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";
import { mysqlCases } from "../removal/cases.ts";
import { expectKeptWhenRespelled } from "../removal/removal-fixture.ts";
import { defineRemovalTests } from "../removal/removal-suite.ts";

describeLab("MariaDB", () => {
  const { lab, host, apply, again, made, settled, driver, planProblems, object } = createKindFixture();
  const sql = async (text: string) => (await host().must(mysql(text))).trim();
  const logIn = (user: string, password: string) =>
    host().must(`runuser -u plain -- mysql ${quote(`-u${user}`)} ${quote(`-p${password}`)} -e 'DO 1'`);

  beforeAll(async () => {
    await host().must(
      `mkdir -p /etc/mysql/conf.d
printf '%s\\n' '[mysqld]' log_bin=binary general_log_file=general.log slow_query_log_file=slow.log >/etc/mysql/conf.d/logs.cnf
DEBIAN_FRONTEND=noninteractive apt-get install -y mariadb-server && systemctl start mariadb`,
    );
    await sql(
      "CREATE USER admin@localhost IDENTIFIED BY 'admin-word'; GRANT ALL ON *.* TO admin@localhost; INSTALL SONAME 'auth_ed25519'; INSTALL SONAME 'server_audit'",
    );
  }, 500_000);

  labContractSuite(lab, import.meta.filename);
  defineRemovalTests(lab, mysqlCases);

  test("applies the documented examples to imported objects", async () => {
    await sql(
      "CREATE DATABASE wiki; CREATE TABLE wiki.pages (a INT); GRANT DROP ON wiki.* TO 'www-data'@localhost IDENTIFIED VIA unix_socket",
    );
    const steps = ["database", "user", "grant"].map((name) => kinds.get(`conn3x_mysql_${name}`)!.example);
    const { name } = host();
    const imports = Object.entries({
      "database.test__wiki_database": "wiki",
      "user.test__wiki_user": "www-data@localhost",
      "grant.test__wiki_access": "www-data/wiki/*",
    }).map(([to, id]) => `import {\n  to = conn3x_mysql_${to}["${name}"]\n  id = "test/${name}:${id}"\n}`);
    const { run } = createCircuitFixture(lab, steps.join("\n"), imports.join("\n"));
    expect(await run("apply -auto-approve")).not.toContain("replace");
    await run("plan -detailed-exitcode");
    await host().must(
      "runuser -u www-data -- mysql wiki -e 'INSERT INTO pages VALUES (1)' && ! runuser -u www-data -- mysql wiki -e 'DROP TABLE pages'",
    );
  }, 120_000);

  test("grants of ALL and of renamed privileges converge without affecting other levels", async () => {
    await sql("CREATE USER levels@localhost");
    const all = { user: "levels", privileges: ["ALL PRIVILEGES"] };
    await settled("mysql_grant", { ...all, database: "mysql" });
    await settled("mysql_grant", { ...all, database: "mysql", table: "db" });
    const global = await settled("mysql_grant", { ...all, database: "*", grant_option: true });
    expect((await sql("SHOW GRANTS FOR levels@localhost")).match(/ALL PRIVILEGES/g)).toHaveLength(3);
    await settled("mysql_grant", { ...all, database: "*", privileges: ["replication client"] }, global);
    expect((await sql("SHOW GRANTS FOR levels@localhost")).match(/(?<=^GRANT ).*(?= ON)/gm)).toEqual([
      "BINLOG MONITOR",
      "ALL PRIVILEGES",
      "ALL PRIVILEGES",
    ]);
  });

  test("every refresh warns about column privileges that exceed the grant on a table", async () => {
    await sql("CREATE USER clerk@localhost; CREATE DATABASE office; CREATE TABLE office.t (a INT, b INT)");
    const grant = { user: "clerk", database: "office", table: "t", privileges: ["SELECT"] };
    const stored = await settled("mysql_grant", grant);
    await sql("GRANT SELECT (a), UPDATE (b) ON office.t TO clerk@localhost");
    await host().must("mysql -uclerk -e 'UPDATE office.t SET b = 1'");
    const warning = [{ severity: "warning", detail: expect.stringContaining("columns: UPDATE (b) ON t.") }];
    expect(await planProblems("mysql_grant", grant)).toMatchObject(warning);
    const refreshed = await driver("mysql_grant").read(stored);
    expect(refreshed.diagnostics).toMatchObject(warning);
    expect((await driver("mysql_grant").read(refreshed)).diagnostics).toMatchObject(warning);
    await sql("REVOKE UPDATE (b) ON office.t FROM clerk@localhost");
    expect((await driver("mysql_grant").read(refreshed)).diagnostics).toEqual([]);
  });

  test.each([
    ["lib_a_b", "lib\\_a_b"],
    ["lib\\_a", "lib_a"],
  ])("a grant on %s warns about different privileges on %s", async (database, other) => {
    await sql("CREATE OR REPLACE USER lender@localhost");
    await sql(
      `GRANT SELECT ON \`${other}\`.* TO lender@localhost; GRANT DROP ON lib_b.* TO lender@localhost`,
    );
    const stored = await settled("mysql_grant", { user: "lender", database, privileges: ["SELECT"] });
    await sql(`GRANT INSERT ON \`${other}\`.* TO lender@localhost`);
    expect((await driver("mysql_grant").read(stored)).diagnostics).toMatchObject([
      {
        severity: "warning",
        detail: expect.stringContaining(`\`${other}\`.* with different privileges (INSERT, SELECT)`),
      },
    ]);
  });

  test("a grant on shop_a does not cover shopxa, and an existing grant that does is reported", async () => {
    await sql("CREATE USER shopper@localhost; CREATE DATABASE shop_a; CREATE DATABASE shopxa");
    const listVisible = () => host().must(`mysql -ushopper -Ne "SHOW DATABASES LIKE 'shop%'" | sort | xargs`);
    const grant = { user: "shopper", database: "shop_a", privileges: ["SELECT"] };
    const created = await settled("mysql_grant", grant);
    expect(await listVisible()).toBe("shop_a\n");
    await driver("mysql_grant").apply(created, undefined);
    expect(await listVisible()).toBe("\n");

    await sql("GRANT SELECT, DROP ON shop_a.* TO shopper@localhost");
    const adopted = await driver("mysql_grant").read(await apply("mysql_grant", grant));
    expect(adopted.diagnostics).toMatchObject([{ severity: "warning", code: "wildcard-database-grant" }]);
    expect(await again("mysql_grant", grant, adopted)).toBe("none");
    expect(await sql("SHOW GRANTS FOR shopper@localhost")).toContain("GRANT SELECT ON `shop_a`.*");
    expect(await listVisible()).toContain("shopxa");
    await sql("REVOKE ALL ON shop_a.* FROM shopper@localhost");
    await settled("mysql_grant", grant, await driver("mysql_grant").read(adopted));
    expect(await listVisible()).toBe("shop_a\n");
  });

  test("every refresh names the roles through which an account has further privileges", async () => {
    await sql(`CREATE USER aide@localhost; CREATE ROLE team, unit; GRANT team TO unit; GRANT unit TO aide@localhost;
      CREATE DATABASE desk; CREATE TABLE desk.t (a INT); GRANT SELECT, UPDATE ON \`de%\`.* TO team; GRANT DROP ON other.* TO team;
      GRANT RELOAD, TRIGGER ON *.* TO unit; GRANT INSERT ON desk.t TO PUBLIC`);
    await host().must("mysql -uaide -e 'SET ROLE unit; UPDATE desk.t SET a = 1'");
    const stored = await apply("mysql_grant", { user: "aide", database: "desk", privileges: ["SELECT"] });
    expect((await driver("mysql_grant").read(stored)).diagnostics).toMatchObject([
      {
        detail: expect.stringContaining(
          "revoke: INSERT through PUBLIC; TRIGGER, UPDATE through unit; UPDATE through team.",
        ),
      },
    ]);
    await sql("REVOKE unit FROM aide@localhost; REVOKE INSERT ON desk.t FROM PUBLIC");
    expect((await driver("mysql_grant").read(stored)).diagnostics).toEqual([]);
    await sql("DROP ROLE team, unit");
  });

  test("a removal does not uncover a grant on a pattern that has more privileges", async () => {
    await sql(
      "CREATE USER capped@localhost; CREATE DATABASE vault; CREATE TABLE vault.t (a INT); GRANT ALL ON `va%`.* TO capped@localhost",
    );
    const stored = await made("mysql_grant", { user: "capped", database: "vault", privileges: ["SELECT"] });
    expect((await driver("mysql_grant").apply(stored, undefined)).diagnostics).toMatchObject([
      { code: "removal-widens-access" },
    ]);
    await host().must("! mysql -ucapped -e 'DELETE FROM vault.t'");
  });

  test("a grant does not revoke the privileges that its own login needs", async () => {
    await sql("CREATE USER keeper@localhost; GRANT ALL ON mysql.* TO keeper@localhost WITH GRANT OPTION");
    const root = { user: "root", database: "*", privileges: ["ALL"], grant_option: true };
    const keeper = { ...root, user: "keeper", database: "mysql", login_user: "keeper" };
    for (const settings of [
      { ...root, privileges: ["SELECT"] },
      { ...root, grant_option: false },
      { ...keeper, privileges: ["INSERT"] },
    ])
      expect(await planProblems("mysql_grant", settings)).toMatchObject([{ code: "database-lockout" }]);
    const stored = await settled("mysql_grant", { ...root, on_remove: "delete" });
    expect((await driver("mysql_grant").apply(stored, undefined)).diagnostics).toMatchObject([
      { code: "database-lockout" },
    ]);
    await settled("mysql_grant", { ...keeper, privileges: ["SELECT"] });
    expect(await sql("SHOW GRANTS")).toMatch(/ALL PRIVILEGES ON \*\.\*.*GRANT OPTION/);
  });

  test("an ed25519 password with special characters converges and is restored after drift", async () => {
    await sql("SET GLOBAL sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'");
    const user = { name: "o'd\\d`;", plugin: "ed25519", password: "it's\n\\! id \\" };
    const stored = await settled("mysql_user", user);
    await settled("mysql_grant", { user: user.name, database: "a`b\\_c", privileges: ["SELECT"] });
    await sql("SET PASSWORD FOR 'o''d\\d`;'@localhost = PASSWORD('by hand'); SET GLOBAL sql_mode = DEFAULT");
    await settled("mysql_user", user, await driver("mysql_user").read(stored));
    await logIn(user.name, user.password);
  });

  /** Runs the action with the general, slow query, binary and audit logs on, and returns the names of those that contain the text. */
  const logsContaining = async (text: string, action: () => Promise<void>) => {
    const setLogs = (value: number) =>
      sql(
        `SET GLOBAL general_log = ${value}, slow_query_log = ${value}, server_audit_logging = ${value}, long_query_time = 0`,
      );
    await setLogs(1);
    await action();
    await sql("CREATE USER control IDENTIFIED VIA ed25519 USING PASSWORD('control-word'); DROP USER control");
    await setLogs(0);
    const search = (word: string) => host().must(`cd /var/lib/mysql && grep -lsF ${word} * || :`);
    expect((await search("control-word")).trim().split("\n").length).toBeGreaterThanOrEqual(3);
    return search(text);
  };
  const createAndRotate = async (user: PlainObject, prefix: string) => {
    const first = await settled("mysql_user", { ...user, password: `${prefix}-First-1` });
    await logIn(String(user.name), `${prefix}-First-1`);
    await settled("mysql_user", { ...user, password: `${prefix}-Second-2-ä` }, first);
    await logIn(String(user.name), `${prefix}-Second-2-ä`);
  };

  test.each(["ed25519", "mysql_native_password"])(
    "keeps a password for %s out of the server's logs",
    async (plugin) => {
      expect(
        await logsContaining(`HUSH-${plugin}`, () =>
          createAndRotate({ name: plugin, plugin }, `HUSH-${plugin}`),
        ),
      ).toBe("");
    },
  );

  test("warns and turns the query logs off when a validation plugin needs the password", async () => {
    await sql(
      "CREATE USER helpdesk@localhost IDENTIFIED BY 'helpdesk-word'; GRANT CREATE USER ON *.* TO helpdesk@localhost; GRANT SELECT, UPDATE ON mysql.* TO helpdesk@localhost",
    );
    const user = { name: "validated", plugin: "ed25519" };
    const logs = await logsContaining("CHECKED", async () => {
      await sql("INSTALL SONAME 'simple_password_check'");
      try {
        expect(await planProblems("mysql_user", { ...user, password: "CHECKED-first-1" })).toMatchObject([
          { severity: "warning", summary: "Password may appear in the server's logs" },
        ]);
        await createAndRotate(user, "CHECKED");
        await createAndRotate(
          { name: "delegated", login_user: "helpdesk", login_password: "helpdesk-word" },
          "Other",
        );
      } finally {
        await sql("UNINSTALL SONAME 'simple_password_check'");
      }
    });
    expect(logs).not.toMatch(/general|slow/);
  });

  test("sets a password for root and keeps its socket login", async () => {
    await settled("mysql_user", { name: "root", password: "root-word" });
    await logIn("root", "root-word");
  });

  test("reads the login password from a file on the host", async () => {
    const file = await made("file", {
      path: "/root/.my.cnf",
      secret_content: "[client]\npassword=admin-word\n",
      mode: "0600",
    });
    await settled("mysql_database", { name: "by_file", login_user: "admin" });
    await driver("file").apply(file, undefined);
  });

  test("keeps the revision when the default host is set explicitly", async () => {
    const user = { name: "same", locked: true, on_remove: "delete" };
    const before = await made("mysql_user", user);
    expect(object(await made("mysql_user", { ...user, host: "localhost" }, before)).revision).toBe(
      object(before).revision,
    );
  });

  test("distinguishes databases with similar names", async () => {
    for (const name of ["my-app", "my_app", "My_app"]) await settled("mysql_database", { name });
    expect((await sql("SHOW DATABASES")).match(/app/g)).toHaveLength(3);
  });

  test("drops the anonymous account and a database, and keeps similarly named ones", async () => {
    await sql("CREATE USER ''@localhost, ''@elsewhere; CREATE DATABASE te_t; CREATE DATABASE text");
    const step = (kind: string, name: string) =>
      `step "${kind}" {\nmysql_${kind} {\nname = "${name}"\nstate = "absent"\n}\n}\n`;
    const { run } = createCircuitFixture(lab, step("user", "") + step("database", "te_t"));
    expect(await run("apply -auto-approve")).toContain("all data in the database is deleted");
    await run("plan -detailed-exitcode");
    expect(await sql("SELECT Host FROM mysql.user WHERE User = ''; SHOW DATABASES LIKE 'te_t'")).toBe(
      "elsewhere\ntext",
    );
    await sql("CREATE DATABASE te_t");
    expect(await run("plan")).toContain("all data in the database is deleted");
  }, 120_000);

  test("drops an account with a password and creates it again", async () => {
    const user = { name: "returning", password: "some-word" };
    const gone = await settled("mysql_user", { ...user, state: "absent" }, await made("mysql_user", user));
    expect(await sql("SELECT COUNT(*) FROM mysql.user WHERE User = 'returning'")).toBe("0");
    await settled("mysql_user", user, gone);
    await logIn(user.name, user.password);
  });

  test.each<[string, PlainObject, string]>([
    ["user", { name: "root" }, "Step would lock itself out"],
    ["database", { name: "sys" }, "Cannot drop a system database"],
  ])("a removal does not drop the %s %j", async (kind, settings, summary) => {
    const stored = await made(`mysql_${kind}`, { ...settings, on_remove: "delete" });
    expect((await driver(`mysql_${kind}`).apply(stored, undefined)).diagnostics).toMatchObject([{ summary }]);
    await sql("USE sys");
  });

  const admin = { login_user: "admin", login_password: "admin-word", login_port: 3306 };
  test.each<[string, PlainObject, string]>([
    ["database", { name: "a", collation: "utf8mb4_unicode_cj" }, 'Did you mean "utf8mb4_unicode_ci"?'],
    ["database", { name: "a", ...admin, login_password: "wrong-word" }, "Access denied"],
    ["database", { name: "mysql", state: "absent" }, "Conn3x will not drop it"],
    ["user", { name: "root", state: "absent" }, "would not be able to log in after the change"],
    ["user", { name: "a" }, "Any client could log in"],
    ["user", { name: "a", plugin: "unix_socket", password: "some-word" }, "does not use a password"],
    [
      "user",
      { name: "admin", password: "new-word", ...admin },
      "would not be able to log in after the change",
    ],
    ["user", { name: "root", locked: true }, "would not be able to log in after the change"],
    ["user", { name: "root", require_tls: true }, "would not be able to log in after the change"],
    [
      "user",
      { name: "admin", plugin: "unix_socket", ...admin },
      "would not be able to log in after the change",
    ],
    [
      "user",
      { name: "admin", plugin: "unix_socket", ...admin, login_port: null },
      "would not be able to log in after the change",
    ],
    ["grant", { user: "admn", database: "a", privileges: ["SELECT"] }, 'Did you mean "admin@localhost"?'],
    ["grant", { user: "admin", database: "a", privileges: ["RELOAD"] }, "RELOAD cannot be granted on this"],
  ])("the plan for the %s %j reports: %s", async (kind, settings, text) => {
    expect(await planProblems(`mysql_${kind}`, settings)).toMatchObject([
      { detail: expect.stringContaining(text) },
    ]);
  });

  test("keeps a database that another step declares with different case, if the server ignores case", {
    timeout: 120_000,
  }, async () => {
    const file = "/etc/mysql/conf.d/case.cnf";
    onTestFinished(async () => void (await host().must(`rm ${file} && systemctl restart mariadb`)));
    await host().must(
      `printf '[mysqld]\\nlower_case_table_names=1\\n' >${file} && systemctl restart mariadb`,
    );
    await expectKeptWhenRespelled(lab, {
      kind: "mysql_database",
      settings: 'name = "Cased"',
      respelled: 'name = "cased"',
      fill: mysql("CREATE TABLE cased.orders (id INT)"),
      hasData: mysql("SELECT * FROM cased.orders"),
    });
  });
});
