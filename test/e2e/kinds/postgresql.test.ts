/** Tests the PostgreSQL kinds against Debian's server. */
import { beforeAll, expect, test } from "vitest";
import { quote } from "../../../src/host/shell/script.ts";
import {
  buildSectionsScript,
  parseSections,
} from "../../../src/resources/framework/query-output-sections.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { QueryRunner } from "../../../src/survey/read/run-query.ts";
import { readSurroundings } from "../../../src/survey/read/surroundings-query.ts";
import type { SystemFacts } from "../../../src/survey/read/system-query.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { psql } from "../../contract/database-cases.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createStepRunner, type Step } from "../claims/step-runner.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";

describeLab("PostgreSQL", () => {
  const { lab, host, apply, made, settled, again, driver, planProblems } = createKindFixture();
  const sql = async (text: string, database?: string) => (await host().must(psql(text, database))).trim();
  const logIn = (user: string, password: string) =>
    host().must(
      `PGPASSWORD=${quote(password)} psql -h 127.0.0.1 -U ${user} -Atc 'SHOW search_path' postgres`,
    );

  beforeAll(async () => {
    // Debian's wrapper around psql takes longer than the queries.
    await host().must(`DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql && systemctl start postgresql &&
      ln -s /usr/lib/postgresql/*/bin/psql /usr/local/bin/ && pg_conftool set log_statement ddl && systemctl reload postgresql`);
  }, 500_000);

  labContractSuite(lab, import.meta.filename);

  test("recreates a dropped role without the privileges that it had when it was adopted", async () => {
    await sql("CREATE ROLE former SUPERUSER");
    const role = { name: "former", password: "some-word" };
    const isSuperuser = () => sql("SELECT rolsuper FROM pg_roles WHERE rolname = 'former'");
    const found = await made("postgresql_role", role);
    const gone = await settled("postgresql_role", { ...role, state: "absent" }, found);
    expect(await isSuperuser()).toBe("");
    await settled("postgresql_role", role, gone);
    expect(await isSuperuser()).toBe("f");
  });

  test("removing a grant on all tables keeps an equal grant on one table", async () => {
    await sql(
      "CREATE ROLE sharer; CREATE SCHEMA sharing; CREATE TABLE sharing.a (); CREATE TABLE sharing.b ()",
    );
    const grant = (object: string): Step => [
      "postgresql_grant",
      `role = "sharer"; database = "postgres"; schema = "sharing"; privileges = ["SELECT"]; ${object}`,
    ];
    const [all, one] = [grant('on = "all_tables"'), grant('on = "table"; object = "a"')];
    const listReadable = () =>
      sql("SELECT table_name FROM information_schema.table_privileges WHERE grantee = 'sharer' ORDER BY 1");
    const { run } = createStepRunner(lab);
    await run({ all, one }, "apply -auto-approve");
    await run({ one }, "apply -auto-approve");
    expect(await listReadable()).toBe("a");
    await run({ one }, "destroy -auto-approve");
    expect(await listReadable()).toBe("");
    await sql("DROP SCHEMA sharing CASCADE; DROP ROLE sharer");
  });

  test("default privileges follow a new owner of the database, and end with their step", async () => {
    await sql("CREATE ROLE seller; CREATE ROLE buyer");
    const steps = (owner: string, privilege: string) =>
      ({
        database: ["postgresql_database", `name = "sold"; owner = "${owner}"`],
        grant: [
          "postgresql_grant",
          `role = "pg_monitor"; database = "sold"; on = "future_tables"; privileges = ["${privilege}"]`,
        ],
      }) as const;
    const listDefaults = () => sql("SELECT defaclacl::text FROM pg_default_acl ORDER BY 1", "sold");
    const { run } = createStepRunner(lab);
    await run(steps("seller", "SELECT"), "apply -auto-approve");
    await sql("ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT UPDATE ON TABLES TO pg_monitor", "sold");
    // The grant is planned before the owner changes, so it moves in the second apply.
    await run(steps("buyer", "INSERT"), "apply -auto-approve");
    await run(steps("buyer", "INSERT"), "apply -auto-approve");
    expect.soft(await listDefaults()).toBe("{pg_monitor=a/buyer}\n{pg_monitor=w/postgres}");
    await run(steps("buyer", "INSERT"), "plan -detailed-exitcode");
    await sql("ALTER DATABASE sold OWNER TO postgres");
    await run({}, "apply -auto-approve");
    expect(await listDefaults()).toBe("{pg_monitor=w/postgres}");
  }, 120_000);

  test.each<PlainObject>([{ on: "table", object: "t" }, { on: "all_tables" }])(
    "every refresh warns about column privileges that exceed the grant %j",
    async (target) => {
      await sql("CREATE ROLE clerk; CREATE SCHEMA office; CREATE TABLE office.t (a int, b int, c int)");
      const grant = {
        role: "clerk",
        database: "postgres",
        schema: "office",
        privileges: ["SELECT"],
        ...target,
      };
      const stored = await settled("postgresql_grant", grant);
      await sql("GRANT SELECT (a), UPDATE (b, c) ON office.t TO clerk; ALTER TABLE office.t DROP c");
      expect(await sql("SELECT has_column_privilege('clerk', 'office.t', 'b', 'UPDATE')")).toBe("t");
      const warning = [{ severity: "warning", detail: expect.stringContaining("columns: UPDATE (b) ON t.") }];
      expect(await planProblems("postgresql_grant", grant)).toMatchObject(warning);
      const refreshed = await driver("postgresql_grant").read(stored);
      expect(refreshed.diagnostics).toMatchObject(warning);
      expect((await driver("postgresql_grant").read(refreshed)).diagnostics).toMatchObject(warning);
      await sql("REVOKE UPDATE (b) ON office.t FROM clerk");
      expect((await driver("postgresql_grant").read(refreshed)).diagnostics).toEqual([]);
      await sql("DROP SCHEMA office CASCADE; DROP ROLE clerk");
    },
  );

  test("every refresh names the roles through which a grantee has further privileges", async () => {
    await sql(`CREATE ROLE team; CREATE ROLE unit IN ROLE team; CREATE ROLE aide IN ROLE unit; CREATE SCHEMA desk;
      CREATE TABLE desk.t (); GRANT SELECT, UPDATE ON desk.t TO team; GRANT INSERT ON desk.t TO PUBLIC`);
    const target = { role: "aide", database: "postgres" };
    const grant = { ...target, schema: "desk", on: "all_tables", privileges: ["SELECT"] };
    const stored = await apply("postgresql_grant", grant);
    const expectPaths = async (paths: string) =>
      expect((await driver("postgresql_grant").read(stored)).diagnostics).toMatchObject([
        { severity: "warning", detail: expect.stringContaining(`revoke: ${paths}.`) },
      ]);
    await expectPaths("INSERT through PUBLIC; UPDATE through team");
    await sql("REVOKE unit FROM aide; REVOKE INSERT ON desk.t FROM PUBLIC; GRANT pg_write_all_data TO aide");
    await expectPaths("DELETE, INSERT, UPDATE through pg_write_all_data");
    await sql("REVOKE pg_write_all_data FROM aide");
    expect((await driver("postgresql_grant").read(stored)).diagnostics).toEqual([]);
    // PUBLIC still has its stock privileges CONNECT and TEMPORARY.
    await settled("postgresql_grant", { ...target, on: "database", privileges: ["CREATE"] });
    await sql("DROP SCHEMA desk CASCADE; DROP OWNED BY aide; DROP ROLE aide, unit, team");
  });

  test("drops an absent database, but does not drop it again when the step is removed", async () => {
    await sql("CREATE DATABASE former");
    const gone = await settled("postgresql_database", {
      name: "former",
      state: "absent",
      on_remove: "delete",
    });
    await sql("CREATE DATABASE former");
    await driver("postgresql_database").apply(await driver("postgresql_database").read(gone), undefined);
    expect(await sql("SELECT current_database()", "former")).toBe("former");
  });

  test.each([
    ["database", "Cannot drop a system database"],
    ["role", "Step would lock itself out"],
  ])("the %s postgres cannot be absent", async (kind, summary) => {
    expect(await planProblems(`postgresql_${kind}`, { name: "postgres", state: "absent" })).toMatchObject([
      { summary },
    ]);
  });

  test("the role that the step logs in as stays a superuser", async () => {
    expect(await planProblems("postgresql_role", { name: "postgres", superuser: false })).toMatchObject([
      { summary: "Step would lock itself out" },
    ]);
  });

  test("a step does not restrict the role that it logs in as", async () => {
    await sql("CREATE ROLE warden LOGIN CREATEROLE PASSWORD 'warden-word' IN ROLE pg_monitor");
    const login = { login_host: "127.0.0.1", login_user: "warden", login_password: "warden-word" };
    const own = { name: "warden", ...login };
    const cases: readonly (readonly [string, PlainObject])[] = [
      ["role", { ...own, valid_until: "2001-01-01" }],
      ["role", { ...own, connection_limit: 0 }],
      ["role", { ...own, create_role: false }],
      ["role", { ...own, member_of: [] }],
      ["role", { ...own, settings: { statement_timeout: "1" } }],
      ["role", { name: "postgres", settings: { default_transaction_read_only: "on" } }],
      ["role", { name: "postgres", settings: { session_preload_libraries: "missing" } }],
      ["role", { name: "postgres", settings: { role: "pg_monitor" } }],
      ["database", { name: "postgres", connection_limit: 0, ...login }],
    ];
    for (const [kind, settings] of cases)
      expect
        .soft(await planProblems(`postgresql_${kind}`, settings), JSON.stringify(settings))
        .toMatchObject([{ code: "database-lockout" }]);
    const harmless = {
      valid_until: "2999-01-01",
      connection_limit: 2,
      settings: { statement_timeout: "30s" },
    };
    await settled("postgresql_role", { ...own, ...harmless });
    // Neither setting restricts a superuser with peer authentication.
    await settled("postgresql_role", { name: "postgres", valid_until: "2001-01-01", connection_limit: 0 });
    await sql("ALTER ROLE postgres VALID UNTIL 'infinity' CONNECTION LIMIT -1");
  });

  test("the documented examples grant access to later tables and keep the data on destroy", async () => {
    // This role will own a table, so it must be kept.
    const reporting = `step "reporting" {
  custom {
    on_remove = "keep"
    name   = "role reporting"
    user   = "postgres"
    read   = <<-EOT
      limit=$(psql -Atc "SELECT rolconnlimit FROM pg_roles WHERE rolname = 'reporting'") || exit 2
      [ -n "$limit" ] && echo "$limit"
    EOT
    want   = "5"
    create = "psql -c \\"CREATE ROLE reporting CONNECTION LIMIT $CONN3X_WANT\\""
    update = "psql -c \\"ALTER ROLE reporting CONNECTION LIMIT $CONN3X_WANT\\""
    delete = "psql -c 'DROP ROLE reporting'"
  }
}`;
    const steps = ["role", "database", "grant"].map(
      (name) => kinds.get(`conn3x_postgresql_${name}`)!.example,
    );
    const { run } = createCircuitFixture(lab, [reporting, ...steps].join("\n"));
    const readable = () =>
      sql(
        "SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND has_table_privilege('reporting', schemaname || '.' || tablename, 'SELECT') ORDER BY 1",
        "shop",
      );
    await run("apply -auto-approve");
    await run("plan -detailed-exitcode");
    await sql(
      "CREATE TABLE audit (); CREATE TABLE own (); ALTER TABLE own OWNER TO reporting; SET ROLE shop; CREATE TABLE orders ()",
      "shop",
    );
    expect(await readable()).toBe("orders\nown");
    expect(await run("apply -auto-approve")).toContain("privileges [] -> [SELECT]");
    expect(await readable()).toBe("audit\norders\nown");
    const { name } = host();
    for (const [address, id] of [
      [`role.test__shop_role["${name}"]`, "shop"],
      [`grant.test__reporting_reads["${name}/future_tables"]`, "reporting/shop/future_tables/public"],
    ]) {
      await run(`state rm conn3x_postgresql_${address}`);
      await run(`import conn3x_postgresql_${address} test/${name}:${id}`);
    }
    await run("destroy -auto-approve");
    expect(await readable()).toBe("own");
  }, 120_000);

  test("sets a password without logging it and restores it after drift", async () => {
    const role = {
      name: "app",
      password: "HUSH 'ä\\$",
      settings: { search_path: 'app, "$user"', timezone: "UTC" },
    };
    const stored = await settled("postgresql_role", role);
    expect((await made("postgresql_role", role)).decision.found).toBe("as_wanted");
    await sql("ALTER ROLE app PASSWORD 'by hand'");
    await settled("postgresql_role", role, await driver("postgresql_role").read(stored));
    expect(await logIn("app", role.password)).toBe('app, "$user"\n');
    await host().must(
      "grep -q 'CREATE ROLE \"app' /var/log/postgresql/*.log && ! grep HUSH /var/log/postgresql/*.log",
    );
  });

  test("sets and rotates passwords over TCP without superuser privileges", async () => {
    await sql("CREATE ROLE manager LOGIN CREATEROLE PASSWORD 'manager-word'");
    const role = {
      name: "managed",
      superuser: false,
      login_host: "127.0.0.1",
      login_user: "manager",
      login_password: "manager-word",
    };
    const stored = await settled("postgresql_role", { ...role, password: "first-word" });
    await settled("postgresql_role", { ...role, password: "second-word" }, stored);
    await logIn("managed", "second-word");
  });

  test("a scan does not run an operator from the public schema (CVE-2018-1058)", async () => {
    // The operator is a better match than the built-in one, and would hide every role.
    await sql(`CREATE ROLE scanned; CREATE FUNCTION public.planted(name, name) RETURNS bool LANGUAGE sql AS 'SELECT false';
      CREATE OPERATOR public.!~ (FUNCTION = public.planted, LEFTARG = name, RIGHTARG = name)`);
    const run: QueryRunner = async (_, parts, parse) =>
      parse(parseSections(Buffer.from(await host().must(buildSectionsScript(...parts).text))));
    const { databases } = await readSurroundings(run, { packageManager: "dpkg" } as SystemFacts, ["/etc"]);
    await sql("DROP FUNCTION public.planted CASCADE; DROP ROLE scanned");
    expect(databases).toContain("PostgreSQL role scanned");
  });

  test("reads the login password from a file on the host", async () => {
    await sql("CREATE ROLE filed LOGIN CREATEROLE PASSWORD 'filed-word'");
    await made("file", { path: "/root/.pgpass", secret_content: "*:*:*:filed:filed-word\n", mode: "0600" });
    await settled("postgresql_role", { name: "by_file", login_host: "127.0.0.1", login_user: "filed" });
  });

  test("creates and removes objects whose names resemble SQL or a connection string", async () => {
    const name = "A\"b'; host=x \\! `id` :c ü";
    const objects: [string, PlainObject][] = [
      ["postgresql_role", { name }],
      ["postgresql_database", { name, encoding: "utf-8", locale: "C.utf8", extensions: ["uuid-ossp"] }],
      ...["database", "schema", "all_functions", "future_sequences"].map((on): [string, PlainObject] => [
        "postgresql_grant",
        { role: name, database: name, on, privileges: ["ALL"] },
      ]),
      ["postgresql_grant", { role: "PUBLIC", database: name, on: "database", privileges: [] }],
    ];
    const stored = [];
    for (const [kind, settings] of objects)
      stored.unshift([kind, await settled(kind, { ...settings, on_remove: "delete" })] as const);
    const access =
      "SELECT has_database_privilege(datname, oid, 'CREATE'), has_database_privilege('public', oid, 'CONNECT') FROM pg_database WHERE datname LIKE 'A%'";
    expect(await sql(access)).toBe("t|f");
    for (const [kind, one] of stored)
      expect((await driver(kind).apply(one, undefined)).diagnostics).toEqual([]);
    expect(await sql(`${access}; SELECT rolname FROM pg_roles WHERE rolname LIKE 'A%'`)).toBe("");
  }, 60_000);

  test.each([
    ["function", "PUBLIC", "EXECUTE", "SELECT 1", "f()", "RETURNS int RETURN 1"],
    [
      "table",
      "pg_monitor",
      "INSERT",
      "ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO pg_monitor",
      "t",
      "()",
    ],
  ])(
    "revokes a database-wide default for each new %s in one schema",
    async (type, role, privilege, setup, name, body) => {
      const database = `new_${type}s`;
      await sql(`CREATE DATABASE ${database}`);
      await sql(`CREATE SCHEMA other; ${setup}`, database);
      const revoke = { role, database, on: `future_${type}s`, privileges: [] };
      const { decision } = await settled("postgresql_grant", revoke);
      expect(JSON.stringify(decision)).toContain(`database-wide default ${privilege}`);
      await sql(`CREATE ${type} public.${name} ${body}; CREATE ${type} other.${name} ${body}`, database);
      const has = (schema: string) =>
        `has_${type}_privilege('pg_monitor', '${schema}.${name}', '${privilege}')`;
      expect(await sql(`SELECT ${has("public")}, ${has("other")}`, database)).toBe("f|t");
    },
  );

  const grant = { role: "pg_monitor", database: "postgres", on: "schema", privileges: ["USAGE"] };
  test.each<[string, PlainObject, string]>([
    ["role", { name: "a", member_of: ["pg_monitr"] }, 'Did you mean "pg_monitor"?'],
    ["role", { name: "postgres", login: false }, "would not be able to log in after the change"],
    ["database", { name: "a", owner: "postgre" }, 'Did you mean "postgres"?'],
    ["database", { name: "a", extensions: ["pg_crypto"] }, 'Did you mean "pgcrypto"?'],
    ["database", { name: "postgres", encoding: "LATIN2" }, "PostgreSQL cannot change it"],
    ["grant", { ...grant, schema: "pubic" }, 'Did you mean "public"?'],
    ["grant", { ...grant, on: "table", schema: "pg_catalog", object: "pg_clas" }, 'Did you mean "pg_class"?'],
    ["grant", { ...grant, privileges: ["SELECT"] }, "Valid choices are: CREATE, USAGE."],
  ])("the plan for the %s %j reports: %s", async (kind, settings, text) => {
    expect(await planProblems(`postgresql_${kind}`, settings)).toMatchObject([
      { detail: expect.stringContaining(text) },
    ]);
  });

  test("keeps a database in the state while the server is stopped", async () => {
    const stored = await made("postgresql_database", { name: "postgres" });
    await host().must("systemctl stop 'postgresql@*'");
    expect((await driver("postgresql_database").read(stored)).diagnostics).toMatchObject([
      { detail: expect.stringContaining("connection to server") },
    ]);
    expect(await again("postgresql_database", { name: "postgres" }, stored)).toBe("none");
  });
});
