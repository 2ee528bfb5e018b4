/**
 * Tests circuit modules with the embedded engine, using the local shell as hosts. `test/e2e/circuit-modules` tests all
 * engines against real hosts.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { classifyEffect } from "../../../src/engine/json/change-effect.ts";
import { kinds } from "../../../src/resources/index.ts";
import { unmarkDeep } from "../../../src/values/marks.ts";
import { type PlainObject, toPlain } from "../../../src/values/plain-data.ts";
import { displayName } from "../../../src/values/step-name.ts";
import { localSessions } from "../../engines/local-sessions.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-modules-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(name: string, text: string): void {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text);
}

const block = (header: string, ...lines: string[]) => `${header} {\n${lines.join("\n")}\n}\n`;
const web = (...lines: string[]) =>
  block('circuit "web"', 'hosts = { a = "10.0.0.1", b = "10.0.0.2" }', ...lines);
const call = (name: string, ...lines: string[]) =>
  block(`module "${name}"`, `source = "./${name}"`, ...lines);
const writeModule = (name: string, members: string, beside = "") =>
  write(`${name}/main.circuit.hcl`, block(`circuit "${name}"`, members) + beside);
/** Returns a command block that prints `HOST:TEXT` and appends it to the log. */
const loggingCommand = (text: string) =>
  block("command", `run = "echo \${host.name}:${text} | tee -a ${directory}/log"`);
const step = (name: string, ...lines: string[]) => block(`step "${name}"`, loggingCommand(name), ...lines);
const handler = (name: string) => block(`handler "${name}"`, loggingCommand(name));
const oneByOne = block("rollout", "batch = 1");

/** Writes and applies a configuration. Throws an error with the diagnostic summaries if planning fails. */
async function apply(text: string, file = "main.circuit.hcl") {
  write(file, text);
  write("log", "");
  const sessions = localSessions();
  const provider = createProvider({ sessions });
  const run = await startRun({
    configuration: await loadConfiguration(directory, { kinds }),
    provider,
    variables: [],
    statePath: join(directory, "state"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    parallelism: 4,
    events: () => undefined,
  });
  try {
    if (run.plan === undefined)
      throw new Error(run.diagnostics.map((one) => `${one.range?.file.name}: ${one.summary}`).join("\n"), {
        cause: run.diagnostics,
      });
    const roundTrips = sessions.flushes();
    const failed = (await run.apply()).failed.map(({ host, member }) => `${host}:${member}`);
    const log = readFileSync(join(directory, "log"), "utf8").split("\n").filter(Boolean);
    return { changes: run.plan.changes, failed, log, roundTrips };
  } finally {
    await run.close();
    await provider.close();
    await sessions.close();
  }
}

test("runs a module and its handlers at the position of the call, and keeps the order across an empty module", async () => {
  writeModule("m", step("inner", "notify = [handler.own]") + handler("own"));
  writeModule("none", step("never"));
  const { log } = await apply(
    web(
      oneByOne,
      step("first", "notify = [handler.early]"),
      call("m", "depends_on = [handler.early]", "notify = [handler.late]"),
      call("none", "for_each = {}", "notify = [handler.unused]"),
      step("last"),
      ...["late", "early", "unused"].map(handler),
    ),
  );
  expect(log.join(" ")).toBe(
    "a:first a:early a:inner a:own a:last a:late b:first b:early b:inner b:own b:last b:late",
  );
});

test("gives distinct names to the planned changes of a step and a handler that share a name", async () => {
  writeModule("m", step("x", "notify = [handler.x]") + handler("x"));
  const { changes } = await apply(web(call("m")));
  expect(
    changes
      .filter(({ host }) => host === "a")
      .map(displayName)
      .sort(),
  ).toEqual(["web / m / x (handler) on a", "web / m / x on a"]);
});

const printed = block(
  'output "printed"',
  "value = { for name, one in conn3x_command.m__inner : name => trimspace(one.stdout) }",
);

test("passes each host batch its own module outputs, even through a typed variable and for_each", async () => {
  writeModule("m", step("inner"), printed);
  const user = block('step "s"', "for_each = { k = var.given[host.name] }", loggingCommand("${each.value}"));
  writeModule("user", user, block('variable "given"', "type = map(string)"));
  const { log } = await apply(web(oneByOne, call("m"), call("user", "given = module.m.printed")));
  expect(log).toEqual(["a:inner", "a:a:inner", "b:inner", "b:b:inner"]);
});

test.each(["step", "host"])(
  "evaluates when, outputs and notify separately for each host with order = %s",
  async (order) => {
    writeModule("m", step("inner"), printed);
    const { log, failed } = await apply(
      web(
        `order = "${order}"`,
        block('step "check"', block("command", 'run = "test ${host.name} = b"')),
        call("m", 'when = step.check.stdout == ""', "notify = [handler.h]"),
        block('step "s"', loggingCommand("${module.m.printed[host.name]}")),
        handler("h"),
      ),
    );
    expect({ log, failed }).toEqual({ log: ["b:inner", "b:b:inner", "b:h"], failed: ["a:check"] });
  },
);

test("when selects for_each keys per host, and no handler runs on a host without instances", async () => {
  writeModule("m", step("inner", "notify = [handler.own]") + step("off", "when = false") + handler("own"));
  const chosen = [
    'for_each = { x = "b", y = "c" }',
    "when = each.value == host.name",
    "notify = [handler.h]",
  ];
  expect((await apply(web(call("m", ...chosen), handler("h")))).log).toEqual(["b:inner", "b:own", "b:h"]);
});

test("removing a module runs only the caller's handlers, and adding it back also runs its own", async () => {
  const state = block("file", `path = "${directory}/state-file"`, 'content = "x"');
  writeModule("m", block('step "s"', state, "notify = [handler.own]") + handler("own"));
  const text = (when: boolean) =>
    web(call("m", `when = ${when}`, "run_once = true", "notify = [handler.h]"), handler("h"));
  const logs: string[] = [];
  for (const one of [text(true), text(false), text(false), text(true), web(handler("h"))])
    logs.push((await apply(one)).log.join(" "));
  expect(logs).toEqual(["a:own a:h", "a:h", "", "a:own a:h", "a:h"]);
});

test("a run_once module finishes before any host continues, and notifies only the host that ran it", async () => {
  writeModule("m", step("one") + step("two"));
  const once = call("m", "run_once = true", "notify = [handler.h]");
  const { log } = await apply(web('order = "host"', once, step("next"), handler("h")));
  expect([log.slice(0, 2), log.slice(2).sort()]).toEqual([
    ["a:one", "a:two"],
    ["a:h", "a:next", "b:next"],
  ]);
});

test("the circuit argument selects one of a module's circuits", async () => {
  writeModule("m", step("server"), block('circuit "client"', step("client")));
  const { log } = await apply(
    web(oneByOne, call("m", 'circuit = "client"', "notify = [handler.h]"), handler("h")),
  );
  expect(log).toEqual(["a:client", "a:h", "b:client", "b:h"]);
});

test("supports module calls in the JSON syntax", async () => {
  writeModule("m", step("inner"));
  const command = (text: string) => ({ command: { run: `echo ${text} >> ${directory}/log` } });
  const members = {
    hosts: { a: "10.0.0.1" },
    module: { m: { source: "./m", notify: ["handler.h"], when: '${host.name == "a"}' } },
    step: { after: { ...command("after"), depends_on: ["module.m"] } },
    handler: { h: command("h") },
  };
  const { log } = await apply(JSON.stringify({ circuit: { web: members } }), "main.circuit.hcl.json");
  expect(log).toEqual(["a:inner", "after", "h"]);
});

test("merges login settings with the precedence step, module, host, caller, and refers to secrets by login name", async () => {
  writeModule("inner", step("deep"));
  writeModule(
    "m",
    [
      block("ssh", "keepalive = 3"),
      step("plain"),
      step("own", block("ssh", "keepalive = 4", 'proxy_jump = "other"')),
      step("named", 'run_on = "b"'),
      step("computed", 'run_on = lower("B")'),
      step("outside", 'run_on = { address = "10.0.0.9" }'),
      block('module "inner"', 'source = "../inner"'),
    ].join(""),
  );
  const { changes } = await apply(
    block(
      'circuit "web"',
      'hosts = { a = { address = "10.0.0.1", user = "ua", keepalive = 2, password = "secret-a" }, b = "10.0.0.2" }',
      block(
        "ssh",
        'user = "all"',
        "keepalive = 1",
        block("bastion", 'address = "gate"', 'password = "secret-gate"'),
      ),
      call("m", "run_once = true"),
    ),
  );
  const logins = changes.map(({ member, after }) => {
    const ssh = (toPlain(unmarkDeep(after).value) as PlainObject).ssh as PlainObject;
    const hops = (ssh.bastion as PlainObject[]).map(({ address }) => address);
    return `${member} ${ssh.user}@${ssh.address} ${ssh.keepalive} [${hops}] ${ssh.proxy_jump} ${ssh.login}`;
  });
  expect(logins).toEqual([
    "m/plain ua@10.0.0.1 3 [gate] null web/a",
    "m/own ua@10.0.0.1 4 [] other web/a",
    "m/named all@10.0.0.2 3 [gate] null web/b",
    "m/computed all@10.0.0.2 3 [gate] null web/b",
    "m/outside all@10.0.0.9 3 [gate] null web",
    "m/inner/deep ua@10.0.0.1 3 [gate] null web/a",
  ]);
  expect(readFileSync(join(directory, "state"), "utf8")).not.toContain("secret-");
});

test.each(["", "for_each = { x = 1 }", "for_each = merge({ x = 1 })"])(
  "runs nothing when a host, a module and their circuit are renamed with moved blocks: %s",
  async (keys) => {
    writeModule("m", (step("one") + step("many", "for_each = { k = 1 }")).replaceAll("${host.name}", ""));
    const text = (...moves: string[]) => web(call("m", keys, "notify = [handler.h]"), handler("h"), ...moves);
    expect((await apply(text())).log).toHaveLength(6);
    const moved = (from: string, to: string) => block("moved", `from = ${from}`, `to = ${to}`);
    const renamed = text(
      moved("host.b", "host.c"),
      moved("module.m", "module.n"),
      moved("circuit.web", "circuit.www"),
    )
      .replace("b =", "c =")
      .replace('module "m"', 'module "n"')
      .replace('circuit "web"', 'circuit "www"');
    const { log, changes } = await apply(renamed);
    expect(log).toEqual([]);
    expect(changes.filter(({ movedFrom }) => movedFrom !== undefined)).toHaveLength(6);
  },
);

const file = (name: string) =>
  block(`step "${name}"`, block("file", `path = "${directory}/\${host.name}-${name}"`, 'content = "x"'));

test("an import ID identifies the host by the outermost circuit", async () => {
  writeModule("m", file("f"));
  write("a-f", "x");
  const taken = block("import", 'to = module.web__m.conn3x_file.m__f["a"]', `id = "web/a:${directory}/a-f"`);
  const { changes } = await apply(web(call("m")) + taken);
  expect(changes.filter(({ importing }) => importing !== undefined)).toMatchObject([
    { circuit: "web", member: "m/f", host: "a" },
  ]);
});

test("modules cost no more round trips than their steps", async () => {
  const names = ["x", "y", "z"];
  const flat = await apply(web(...names.map(file)));
  await apply(web());
  for (const name of names) writeModule(name, file(name));
  expect((await apply(web(...names.map((name) => call(name))))).roundTrips).toBe(flat.roundTrips);
});

test("attributes the objects of a removed module to its circuit", async () => {
  writeModule("m", file("f"));
  await apply(web(call("m", 'for_each = { "x/y" = 1 }', "run_once = true")));
  expect((await apply(web())).changes).toMatchObject([
    { circuit: "web", member: 'm["x/y"]/f', host: "a", decision: { action: "delete" } },
  ]);
});

test("rejects a circuit without a hosts argument instead of removing its objects", async () => {
  await apply(web(file("f")));
  await expect(apply(block('circuit "web"', file("f")))).rejects.toThrow('Missing hosts in circuit "web"');
});

test("reports an invalid login setting in the caller's file", async () => {
  writeModule("m", step("one") + step("two"));
  const { message } = await apply(web(block("ssh", "keepalive = -1"), call("m"))).catch((error) => error);
  expect(new Set(message.split("\n"))).toEqual(new Set([`${directory}/main.circuit.hcl: Invalid value`]));
});

test("plans the effect of each removal when a module is disabled, and tolerates a non-empty directory", async () => {
  const inside = (name: string, ...lines: string[]) =>
    block(`step "${name}"`, block("file", `path = "${directory}/d/${name}"`, 'content = "x"'), ...lines);
  const holder = block('step "d"', block("directory", `path = "${directory}/d"`));
  writeModule("m", holder + inside("goes") + inside("stays", 'on_remove = "keep"') + step("ran"));
  await apply(web(call("m", "run_once = true")));
  const { changes, failed } = await apply(web(call("m", "run_once = true", "when = false")));
  expect(changes.map(classifyEffect)).toEqual(["kept", "removed", "kept", "forgotten"]);
  expect({ failed, left: readdirSync(join(directory, "d")) }).toEqual({ failed: [], left: ["stays"] });
});

test("reports one error at the hosts argument if a function makes it sensitive", async () => {
  writeModule("m", step("one") + step("two"));
  const text = block('circuit "web"', 'hosts = yamldecode(sensitive("a: b"))', call("m"));
  await expect(apply(text)).rejects.toThrow(/^\S*main.circuit.hcl: Invalid sensitive value for hosts$/);
});

test("names the hosts on which a when condition fails to evaluate", async () => {
  writeModule("m", step("one"));
  const { cause } = await apply(web(call("m", "when = { a = true }[host.name]"))).catch((error) => error);
  expect(cause).toMatchObject([{ detail: expect.stringMatching(/This error occurs on b\.$/) }]);
});
