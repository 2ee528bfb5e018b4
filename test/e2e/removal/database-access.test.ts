/** Tests that removing a database account or a grant ends its access, with real logins. */
import { beforeAll, expect, test } from "vitest";
import { mysql, psql } from "../../contract/database-cases.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, type Steps } from "../claims/step-runner.ts";
import { installScript } from "../software/software-fixture.ts";

describeLab("removal of database access", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  const must = async (command: string) => (await lab.hosts[0].must(command)).trim();
  const succeeds = async (command: string) => (await lab.hosts[0].exec(command)).status === 0;
  const apply = "apply -auto-approve";

  beforeAll(async () => {
    await must(`${installScript("postgresql mariadb-server")} && systemctl start postgresql mariadb &&
      ln -s /usr/lib/postgresql/*/bin/psql /usr/local/bin/`);
  }, 500_000);

  const servers = [
    {
      kind: "postgresql_role",
      service: "'postgresql@*'",
      start: "postgresql@15-main",
      logIn: (name: string) => `PGPASSWORD=some-word psql -h 127.0.0.1 -U ${name} -c 'SELECT 1' postgres`,
      create: (name: string) => psql(`CREATE ROLE ${name} LOGIN`),
      disable: (name: string) => psql(`ALTER ROLE ${name} NOLOGIN`),
      annotate: psql("COMMENT ON ROLE made IS 'it''s ours'"),
      readAnnotation: psql("SELECT shobj_description('made'::regrole, 'pg_authid')"),
      annotation: "it's ours",
    },
    {
      kind: "mysql_user",
      service: "mariadb",
      start: "mariadb",
      logIn: (name: string) => `mysql -u${name} -psome-word -e 'DO 1'`,
      create: (name: string) => mysql(`CREATE USER ${name}@localhost`),
      disable: (name: string) => mysql(`ALTER USER ${name}@localhost ACCOUNT LOCK`),
      annotate: mysql("ALTER USER made@localhost WITH MAX_CONNECTIONS_PER_HOUR 500"),
      readAnnotation: mysql("SELECT max_connections FROM mysql.user WHERE User = 'made'"),
      annotation: "500",
    },
  ];
  const declare = (kind: string, ...names: readonly string[]): Steps =>
    Object.fromEntries(names.map((name) => [name, [kind, `name = "${name}"; password = "some-word"`]]));

  test.each(servers)("a created $kind loses its login with each removal", async (server) => {
    const names = ["made", "found", "barred"];
    const steps = declare(server.kind, ...names);
    const listLogins = () => Promise.all(names.map((name) => succeeds(server.logIn(name))));
    await must(`${server.create("found")} && ${server.create("barred")} && ${server.disable("barred")}`);
    const { run } = createStepRunner(lab);
    await run(steps, apply);
    await must(server.annotate);
    for (let round = 0; round < 2; round++) {
      expect(await listLogins()).toEqual([true, true, false]);
      expect(JSON.stringify(await run({}, apply))).toContain("because Conn3x did not create it");
      expect(await listLogins()).toEqual([false, true, false]);
      await run(steps, apply);
      await run(steps, "plan -detailed-exitcode");
      expect(await must(server.readAnnotation)).toBe(server.annotation);
    }
    await run(steps, "destroy -auto-approve");
    expect(await listLogins()).toEqual([true, true, false]);
  });

  test.each(servers)("the removal of a $kind waits for a stopped server", async (server) => {
    const { run } = createStepRunner(lab);
    await run(declare(server.kind, "waiting"), apply);
    await must(`systemctl stop ${server.service}`);
    const diagnostics = await run({}, apply, 1).finally(() => must(`systemctl start ${server.start}`));
    expect(JSON.stringify(diagnostics)).toContain("Start it and apply again");
    await run({}, apply);
    expect(await succeeds(server.logIn("waiting"))).toBe(false);
  });

  test("a new host drops a created MariaDB account, unless it is a definer", async () => {
    const definitions = {
      viewer: "VIEW kept.v AS SELECT 1",
      triggerer: "TRIGGER kept.g BEFORE INSERT ON kept.t FOR EACH ROW SET @a = 1",
      caller: "PROCEDURE kept.p() DO 1",
      scheduler: "EVENT kept.e ON SCHEDULE EVERY 1 DAY DO DO 1",
    };
    const names = ["mover", "settler", ...Object.keys(definitions)];
    const declareFor = (host: string): Steps =>
      Object.fromEntries(
        names.map((name) => [name, ["mysql_user", `name = "${name}"; host = "${host}"; password = "word"`]]),
      );
    await must(mysql("CREATE DATABASE kept; CREATE TABLE kept.t (a INT); CREATE USER settler@localhost"));
    const { run } = createStepRunner(lab);
    await run(declareFor("localhost"), apply);
    for (const [name, definition] of Object.entries(definitions))
      await must(mysql(`CREATE DEFINER = ${name}@localhost ${definition}`));

    await run(declareFor("%"), apply);
    await run(declareFor("%"), "plan -detailed-exitcode");
    expect(await must("mysql -umover -pword -Ne 'SELECT CURRENT_USER()'")).toBe("mover@%");
    const local = await must(mysql("SELECT User FROM mysql.user WHERE Host = 'localhost'"));
    expect(names.filter((name) => !local.split("\n").includes(name))).toEqual(["mover"]);
  });

  test("an adopted role leaves only the groups that its step listed", async () => {
    await must(psql("CREATE ROLE listed IN ROLE pg_monitor; CREATE ROLE unlisted IN ROLE pg_monitor"));
    const { run } = createStepRunner(lab);
    await run(
      {
        listed: ["postgresql_role", 'name = "listed"; member_of = ["pg_monitor"]'],
        unlisted: ["postgresql_role", 'name = "unlisted"'],
      },
      apply,
    );
    expect(JSON.stringify(await run({}, apply))).toContain("stays a member of pg_monitor");
    expect(
      await must(psql("SELECT member::regrole FROM pg_auth_members WHERE roleid = 'pg_monitor'::regrole")),
    ).toBe("unlisted");
  });

  test("adopted grants are revoked, except the stock privileges of PUBLIC", async () => {
    await must(psql("CREATE DATABASE shop"));
    await must(
      psql(
        "CREATE ROLE reader; CREATE TABLE t (); GRANT SELECT ON t TO reader; GRANT CREATE ON DATABASE shop TO PUBLIC",
        "shop",
      ),
    );
    await must(
      mysql("CREATE DATABASE shop; CREATE USER reader@localhost; GRANT SELECT ON shop.* TO reader@localhost"),
    );
    const grant = (settings: string) => ["postgresql_grant", `database = "shop"; ${settings}`] as const;
    const steps: Steps = {
      tables: grant('role = "reader"; on = "all_tables"; privileges = ["SELECT"]'),
      everyone: grant('role = "PUBLIC"; on = "database"; privileges = ["ALL"]'),
      schema: grant('role = "PUBLIC"; on = "schema"; privileges = ["USAGE"]'),
      mysql: ["mysql_grant", 'user = "reader"; database = "shop"; privileges = ["SELECT"]'],
    };
    const query = `SELECT has_table_privilege('reader', 't', 'SELECT'), has_database_privilege('reader', 'shop', 'CREATE'),
      has_database_privilege('reader', 'shop', 'CONNECT'), has_schema_privilege('reader', 'public', 'USAGE')`;
    const readAccess = async () => [
      await must(psql(query, "shop")),
      await succeeds("mysql -ureader shop -e 'DO 1'"),
    ];
    const { run } = createStepRunner(lab);
    await run(steps, apply);
    await run(steps, "destroy -auto-approve");
    expect(await readAccess()).toEqual(["t|t|t|t", true]);
    await run(steps, apply);
    await run({}, apply);
    expect(await readAccess()).toEqual(["f|f|t|t", false]);
  });
});
