/** Tests write-only credentials against real servers: PostgreSQL, MariaDB, Git over HTTP, an HTTP API and a proxy. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { mysql, psql } from "../../contract/database-cases.ts";
import { applyWith, type Runner } from "../../engines/apply-with.ts";
import { findEngines } from "../../engines/engine.ts";
import { providerWorkspaces } from "../../engines/provider-workspaces.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

const [first, second] = ["pl4nted-first", 'pl4nted "%41 second'];

describeLab("write-only credentials", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const host = () => lab.hosts[0];
  const open = providerWorkspaces();
  const engine = findEngines()[0]!;
  let program: Program;
  beforeAll(async () => {
    program = await bundleProgram();
    await host().must(
      "DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql mariadb-server git curl && systemctl start postgresql mariadb",
    );
  }, 600_000);

  /** Returns a function that applies steps with a value for the ephemeral `var.token`, and checks for leaks. */
  function setUp(runner: Runner) {
    const workspace = open(engine, {});
    const run = applyWith(program, engine, workspace, runner);
    return async (steps: string, token: string, { outside = "", args = [] as string[] } = {}) => {
      workspace.write("terraform.tfvars", `token = ${JSON.stringify(token)}\n`);
      const variable = 'variable "token" {\n sensitive = true\n ephemeral = true\n}';
      const circuit = `circuit "test" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}\n}\n`;
      const output = await run(`${variable}\n${outside}\n${circuit}`, 0, ...args);
      const state = readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8");
      expect(output + state).not.toContain("pl4nted");
      expect(output).not.toMatch(/Missing credentials|Failed to read/);
      return output;
    };
  }

  const step = (name: string, kind: string, ...settings: readonly string[]) =>
    `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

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

  /** Starts an HTTP server that the lab host can reach, and returns its origin. */
  async function serve(respond: (request: IncomingMessage, response: ServerResponse) => unknown) {
    const gateway = host().address.replace(/\d+$/, "1");
    const server = createServer(respond);
    await new Promise<void>((resolve) => server.listen(0, gateway, resolve));
    onTestFinished(() => void server.close());
    return `http://${gateway}:${(server.address() as AddressInfo).port}`;
  }

  const basic = (login: string) => `Basic ${Buffer.from(login).toString("base64")}`;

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

  test.each(["embedded", "driven"] as const)(
    "manages an API object with a secret body, of which the server hides a part (%s)",
    async (runner) => {
      const api = { token: first, writes: 0, object: undefined as Record<string, unknown> | undefined };
      const origin = await serve(async (request, response) => {
        const body = await readText(request);
        if (request.headers["x-token"] !== api.token) return response.writeHead(401).end();
        if (request.method === "GET" && api.object === undefined) return response.writeHead(404).end();
        if (request.method === "GET") return response.end(JSON.stringify({ ...api.object, password: "***" }));
        api.writes++;
        api.object = request.method === "DELETE" ? undefined : { id: 7, ...JSON.parse(body) };
        return response.end();
      });
      const steps = step(
        "source",
        "http_request",
        `url = "${origin}/source"`,
        'secret_headers = { X-Token = var.token }\nignore = ["password"]',
        'secret_body = jsonencode({ user = "shop", password = var.token })',
      );
      const apply = setUp(runner);
      await apply(steps, first);
      expect(await apply(steps, first)).toContain("No changes");
      api.token = second;
      await apply(steps, second);
      expect(api).toMatchObject({ writes: 2, object: { user: "shop", password: second } });
      api.object = { id: 7, user: "other", password: "other" };
      await apply(steps, second);
      expect(api).toMatchObject({ writes: 3, object: { user: "shop", password: second } });
      await apply(steps, second, { args: ["-destroy"] });
      expect(api.object).toBeUndefined();
    },
  );

  test("downloads through a proxy with a login, and does not download again for a new one", async () => {
    const seen: unknown[] = [];
    const proxy = await serve(({ headers }, response) => {
      seen.push([headers["proxy-authorization"], headers["private-token"]]);
      response.end("content\n");
    });
    const steps = step(
      "file",
      "download",
      `path = "/srv/download"\nurl = "http://files.invalid/a"\nproxy = "${proxy}"`,
      'proxy_login = "ann:${var.token}"\nsecret_headers = { PRIVATE-TOKEN = var.token }',
    );
    const apply = setUp("embedded");
    await apply(steps, second);
    expect(await apply(steps, first)).toContain("No changes");
    expect(seen).toEqual([[basic(`ann:${second}`), second]]);
    expect(await host().must("cat /srv/download")).toBe("content\n");
  });

  test("follows a Git branch with a rotated token, and leaves the token nowhere on the host", async () => {
    const root = mkdtempSync(join(tmpdir(), "conn3x-git-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const commit = (content: string) => {
      writeFileSync(join(root, "file"), content);
      const script =
        "git -c init.defaultBranch=main init -q && git add file && git -c user.name=t -c user.email=t@example.org commit -qm t && git update-server-info";
      execFileSync("sh", ["-c", script], { cwd: root });
    };
    let token = first;
    const origin = await serve(({ headers, url }, response) => {
      if (headers.authorization !== basic(`ann:${token}`))
        return response.writeHead(401, { "WWW-Authenticate": 'Basic realm="git"' }).end();
      const { status, stdout } = spawnSync("cat", [join(root, url!.split("?")[0]!)]);
      return response.writeHead(status === 0 ? 200 : 404).end(stdout);
    });
    await host().must("HOME=/root git config --global credential.helper store");
    const path = "/srv/checkout";
    const steps = step(
      "code",
      "git",
      `path = "${path}"\nurl = "${origin}/.git"\nlogin_user = "ann"\nlogin_password = var.token`,
    );
    const apply = setUp("embedded");
    commit("one");
    await apply(steps, first);
    token = second;
    commit("two");
    await apply(steps, second);
    expect(await host().must(`cat ${path}/file`)).toBe("two");
    expect(await host().must(`grep -rl pl4nted /root /tmp ${path} || :`)).toBe("");
    await apply("", second);
    await host().must(`[ ! -e ${path} ]`);
  });
});
