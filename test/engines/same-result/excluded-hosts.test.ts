/** Tests the provider's `exclude_hosts`, with which a run changes the other hosts and postpones the rest. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import { openSite } from "../../integration/cli/site.ts";
import type { Runner } from "../apply-with.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import { file, logged, openFleet } from "./local-fleet.ts";

const open = providerWorkspaces();

const provider = `variable "out" {
  type    = list(string)
  default = []
}
provider "conn3x" { exclude_hosts = var.out }`;
const withoutH2 = '-var=out=["h2"]';

const notify = "notify = [handler.reload]";
const reload = `handler "reload" {\n${logged("reload")}\n}`;
const command = (name: string, more = "") => `step "${name}" {\n${logged(name)}\n${more}\n}`;
const migrate = `step "migrate" {
  command {
    run      = "echo migrate >>\${path.cwd}/\${host.name}.log"
    triggers = { a = step.a.revision }
  }
}`;

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  /** Returns a fleet whose host h2 is behind a proxy that counts its connections. */
  async function setUp() {
    const site = await openSite();
    const { host } = site;
    let connections = 0;
    const server = createServer((socket) => {
      connections++;
      pipeline(socket, connect(host.port, host.address), socket, () => {});
    });
    onTestFinished(() => server.close() && site.remove());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const workspace = open(engine, { "provider.tf": provider });
    const circuit = (...members: string[]) => `circuit "web" {
      hosts = {
        h1 = { address = "h1", transport = "local" }
        h2 = { address = "127.0.0.1", port = ${port}, host_key = "${host.hostKey}", user = "${host.user}" }
      }
      ssh {
        agent            = false
        private_key_file = "${join(site.directory, "key")}"
      }
      ${members.join("\n")}
    }\n`;
    function takeConnections() {
      const count = connections;
      connections = 0;
      return count;
    }
    const using = (runner: Runner) => openFleet(engine, workspace, runner);
    return { ...using("plain"), using, circuit, takeConnections };
  }

  test.each([
    ["saved", "plain"],
    ["plain", "embedded"],
    ["plain", "driven"],
    ["embedded", "plain"],
    ["driven", "embedded"],
  ] as const)("%s postpones the work of a host, and %s completes it", async (first, second) => {
    const { using, circuit, readAll, takeLogs, takeConnections, workspace } = await setUp();
    const text = (version: string, ...added: string[]) =>
      circuit(
        file("a", version, notify),
        file("moved", "1").replace('.moved"', `.moved${version}"`),
        migrate,
        ...added,
        reload,
      );
    const changed = text("2", file("b", "new", notify), command("seed"));
    await using("embedded").apply(text("1"));
    takeLogs();
    takeConnections();

    await using(first).apply(changed, 0, withoutH2);
    expect(takeLogs()).toEqual(["migrate seed reload", "", ""]);
    expect(["a", "b", "moved1", "moved2"].map((name) => readAll(name).join())).toEqual([
      "2,1,",
      "new,,",
      ",1,",
      "1,,",
    ]);
    if (first === "saved") {
      const { status, stdout } = await workspace.plan(withoutH2);
      expect(status).toBe(2);
      expect(stdout).toContain('conn3x_file.web__a["h2"] will be updated');
      expect(stdout).toContain('conn3x_command.web__seed["h2"] will be created');
      expect(stdout).toContain("Change is postponed on 127.0.0.1");
      expect(stdout).not.toContain('["h1"] will');
      await using(first).apply(changed, 0, withoutH2);
      expect(await using(first).apply(changed, 1, "-refresh=false")).toContain("requires a refresh");
    }
    expect(takeConnections()).toBe(0);

    await using(second).apply(changed);
    expect(takeLogs()).toEqual(["", "migrate seed reload", ""]);
    expect(["a", "b", "moved1", "moved2"].map((name) => readAll(name).join())).toEqual([
      "2,2,",
      "new,new,",
      ",,",
      "1,1,",
    ]);
    if (second === "plain") expect((await workspace.plan()).status).toBe(0);
  });

  test("drops the work that is reverted in the meantime, and keeps a pending handler", async () => {
    const { apply, circuit, readAll, takeLogs, takeConnections, workspace, remove } = await setUp();
    const original = circuit(file("a", "1", notify), reload);
    workspace.write("h2.fails.reload", "");
    await apply(original, 1);
    remove("h2.fails.reload");
    takeLogs();
    takeConnections();
    await apply(circuit(file("a", "2", notify), file("b", "new"), command("seed"), reload), 0, withoutH2);
    workspace.write("h2.b", "foreign");
    await apply(original, 0, withoutH2);
    expect(takeConnections()).toBe(0);
    expect(takeLogs()).toEqual(["seed reload reload", "", ""]);
    await apply(original);
    expect(takeLogs()).toEqual(["", "reload", ""]);
    expect([readAll("a"), readAll("b")]).toEqual([
      ["1", "1", ""],
      ["", "foreign", ""],
    ]);
  });

  test("refuses a deletion, which can be postponed by disabling the step", async () => {
    const { apply, using, circuit, readAll, takeLogs, takeConnections } = await setUp();
    const text = (...members: string[]) => circuit(file("a", "1", notify), ...members, reload);
    const refusal = "Cannot delete an object on an excluded host";
    await using("embedded").apply(text(file("b", "1", notify), command("seed")));
    takeLogs();
    takeConnections();
    expect(await apply(text(), 1, withoutH2)).toContain(refusal);
    const replace = '-replace=conn3x_file.web__b["h2"]';
    expect(await apply(text(file("b", "1", notify)), 1, withoutH2, replace)).toContain(refusal);
    expect(readAll("b")).toEqual(["1", "1", ""]);
    const disabled = text(file("b", "1", `${notify}\nwhen = false`));
    await apply(disabled, 0, withoutH2);
    expect([readAll("b"), takeLogs(), takeConnections()]).toEqual([["", "1", ""], ["reload", "", ""], 0]);
    await apply(disabled);
    expect([readAll("b"), takeLogs()]).toEqual([
      ["", "", ""],
      ["", "reload", ""],
    ]);
  });

  test.each(["plain", "embedded"] as const)("hides a replaced secret that %s has applied", async (first) => {
    const { apply, using, circuit, readAll } = await setUp();
    const text = (content: string) => circuit(file("a", `\${${content}}`));
    await using(first).apply(text('sensitive("old-secret")'));
    const refusal = await apply(text('"public"'), 1, withoutH2);
    expect(refusal).toContain("Postponed change would reveal a secret");
    const outputs = [
      refusal,
      await apply(text('sensitive("public")'), 0, withoutH2),
      await apply(text('"public"')),
    ];
    expect(outputs.join()).not.toContain("old-secret");
    expect(readAll("a")).toEqual(["public", "public", ""]);
  });

  test("hides a secret that leaves the environment of a handler", async () => {
    const { apply, circuit } = await setUp();
    const text = (variables: string) =>
      circuit(
        file("a", "1", notify),
        `handler "reload" {\ncommand {\nrun = "true"\nenvironment = { ${variables} }\n}\n}`,
      );
    await apply(text('A = sensitive("first-secret"), B = sensitive("second-secret"), C = "1"'));
    await apply(text('A = sensitive("first-secret"), B = sensitive("third-secret"), C = "2"'), 0, withoutH2);
    const refusal = await apply(text('A = sensitive("first-secret")'), 1, withoutH2);
    expect(refusal).toContain('The setting environment["B"] of');
  });

  test("gives other hosts only the results that an excluded host has had", async () => {
    const { apply, using, circuit, readAll } = await setUp();
    const token = (version: string) => `step "token" {
      command {
        run      = "printf \${host.name}-${version}"
        triggers = { version = "${version}" }
      }
    }`;
    const user = `circuit "client" {
      hosts = { h3 = "h3" }
      ssh { transport = "local" }
      ${file("copy", '${circuit.web.steps.token["h2"].stdout}')}
    }`;
    expect(await apply(circuit(token("1")) + user, 1, withoutH2)).toContain("Missing result");
    await using("embedded").apply(circuit(token("1")) + user);
    await apply(circuit(token("2")) + user, 0, withoutH2);
    expect(readAll("copy")[2]).toBe("h2-1");
    await apply(circuit(token("2")) + user);
    expect(readAll("copy")[2]).toBe("h2-2");
  });

  test("postpones a delegated step with its own host, and refuses work that other hosts need", async () => {
    const { apply, circuit, takeLogs } = await setUp();
    const needed = "Other hosts need a change on an excluded host";
    expect(await apply(circuit(command("join", 'run_on = "h2"')), 1, withoutH2)).toContain(needed);
    expect(await apply(circuit(command("once", "run_once = true")), 1, '-var=out=["h1"]')).toContain(needed);
    const delegated = circuit(command("join", 'run_on = "h1"'));
    await apply(delegated, 0, withoutH2);
    expect(takeLogs()).toEqual(["join", "", ""]);
    await apply(delegated);
    expect(takeLogs()).toEqual(["", "join", ""]);
  });

  test("postpones a maintenance and a new secret in a circuit with facts and a read", async () => {
    const { apply, using, circuit, readAll, takeLogs, takeConnections } = await setUp();
    const text = (secret: string) =>
      circuit(
        `step "marker" {\nstat { path = "\${path.cwd}/marker" }\n}`,
        file("a", "${host.facts.os.family} ${step.marker.exists}"),
        file("key", secret).replace("content", "secret_content"),
        `maintenance "balancer" {
          before "drain" {\nrun_on = "h1"\n${logged("drain")}\n}
          after "ready" {\nrun_on = "h1"\n${logged("ready")}\n}
        }`,
      );
    await using("embedded").apply(text("first secret"));
    takeLogs();
    takeConnections();
    const output = await apply(text("second secret"), 0, withoutH2);
    expect(output).toContain('conn3x_file.web__key["h2"] will be updated');
    expect(output).not.toContain('web__marker["h2"] will');
    expect([takeLogs(), takeConnections()]).toEqual([["drain ready", "", ""], 0]);
    expect(readAll("key")).toEqual(["second secret", "first secret", ""]);
    await apply(text("second secret"));
    expect(takeLogs()).toEqual(["", "drain ready", ""]);
    expect(readAll("key")).toEqual(["second secret", "second secret", ""]);
  });

  test.each(["plain", "embedded"] as const)("%s: rejects a misspelt name", async (runner) => {
    const { using, circuit, readAll } = await setUp();
    const output = await using(runner).apply(circuit(file("a", "1")), 1, '-var=out=["h22"]');
    expect(output).toContain("Unknown host in exclude_hosts");
    expect(readAll("a")).toEqual(["", "", ""]);
  });
});
