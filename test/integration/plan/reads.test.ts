/** Tests when the result of a read is unknown, and what happens if a known one changes (L2). */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { renderRiskSummary } from "../../../src/cli/render/circuits/risk-summary.ts";
import { createPlanListing } from "../../../src/cli/render/circuits/row-grouping.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const at = (name: string) => `ROOT/\${host.name}.${name}`;
const file = (name: string, content: string, more = "") =>
  step(name, "file", [`path = "${at(name)}"`, `content = ${content}`], more);
const command = (name: string, run: string, more = "") => step(name, "command", [`run = "${run}"`], more);
const handler = (name: string) =>
  `handler "${name}" {\ncommand {\nrun = "echo ${name} >>${at("log")}"\n}\n}\n`;
const readFile = (name: string, ...more: readonly string[]) =>
  step("public", "read_file", [`path = "${at(name)}"`, ...more]);

const key = step("key", "command", [
  `run = "touch ${at("key")}; echo \${host.name} >${at("key.pub")}"`,
  `creates = "${at("key")}"`,
]);
const reads = {
  read_file: { text: readFile("key.pub"), result: "content" },
  query: { text: step("public", "query", [`run = "cat <${at("key.pub")}"`]), result: "stdout" },
};

/** Returns a circuit whose hosts exchange keys after a file, its handler and some other steps. */
function exchange({ text, result }: typeof reads.query, version: number, earlier = "", later = ""): string {
  const keys = `join("", [for one in circuit.c.steps.public : one.${result}])`;
  return [
    file("conf", `"${version}"`, "notify = [handler.restart]"),
    handler("restart"),
    step("restarted", "assert", ["condition = true"], "depends_on = [handler.restart]"),
    key,
    earlier,
    text,
    file("peers", keys, "notify = [handler.reload]"),
    file("disabled", keys, "when = false"),
    later,
    handler("reload"),
  ].join("");
}

function setUp(hosts = ["h1", "h2"]) {
  const local = createLocalCircuit(hosts);
  return {
    ...local,
    read: (name: string) => readFileSync(local.path(name), "utf8"),
    write: (name: string, text: string) => writeFileSync(local.path(name), text, { mode: 0o755 }),
    /** Applies some steps, and returns the errors with their hosts. */
    async run(steps: string) {
      const { outcome } = await local.apply(steps);
      const errors = outcome.diagnostics.filter(({ severity }) => severity === "error");
      return errors.map(({ host, summary }) => `${host}: ${summary}`).sort();
    },
  };
}

const changed = (host: string) => `${host}: Result changed during the apply`;

describe.for(Object.entries(reads))("keys that hosts exchange with %s", ([, read]) => {
  test("stay known after an unrelated command, file and handler", async () => {
    const local = setUp();
    await local.run(exchange(read, 1));
    const edited = exchange(read, 2, command("other", "true"));
    expect(await local.shown(edited)).not.toMatch(/peers|reload|may change/);
    expect(await local.run(edited)).toEqual([]);
    expect(local.read("h1.log")).toBe("restart\nreload\nrestart\n");
  });

  test("do not prevent a repair with -drift-only", async () => {
    const local = setUp();
    await local.run(exchange(read, 1));
    local.write("h1.conf", "edited");
    expect((await local.repair(exchange(read, 1))).review).toBeUndefined();
    expect(local.read("h1.conf")).toBe("1");
  });

  test("come from the state for a host that is down", async () => {
    const local = setUp();
    await local.run(exchange(read, 1));
    local.down.add("h2");
    const rotate = command("rotate", `echo new >${at("key.pub")}`);
    expect(await local.run(exchange(read, 2, rotate))).toEqual([expect.stringMatching(/^h2: /)]);
    expect(local.read("h1.peers")).toBe("new\nh2\n");
  });

  test("are shown as uncertain after a command that names them", async () => {
    const local = setUp();
    await local.run(exchange(read, 1));
    const edited = exchange(
      read,
      1,
      command("rotate", `echo new >${at("key.pub")}`, 'when = host.name == "h1"'),
    );
    const shown = (await local.shown(edited)).replace(/\s+/g, " ");
    expect(shown).toContain("may change because its content is known only after apply");
    expect(shown).toContain("may run because peers may change");
    expect(shown).toContain("c 1 of 2 hosts will change, 1 may change");
    expect(shown).toContain("Plan: 1 of 2 hosts will change, 1 may change. 1 command to run; 4 may change.");
    const risks = renderRiskSummary(createPlanListing((await local.plan(edited)).changes), plainStyle);
    expect(risks).toMatch(/^May change.*:\n(.* reload .*\n){2}Commands:\n.* rotate .*\n\n$/);
    expect(await local.run(edited)).toEqual([]);
    expect(local.read("h2.peers")).toBe("new\nh2\n");
  });

  test("are never written after an unexpected change, also on another host", async () => {
    const local = setUp();
    await local.run(exchange(read, 1));
    local.write("tool", `echo new >${local.path("h1.key.pub")}`);
    const rotate = command("rotate", "ROOT/tool", 'when = host.name == "h1"');
    const copy = file("copy", `circuit.c.steps.public["h1"].${read.result}`);
    const edited = exchange(read, 1, rotate, copy);
    expect(await local.run(edited)).toEqual([changed("h1"), changed("h2")]);
    expect(existsSync(local.path("h2.copy"))).toBe(false);
    expect(await local.run(edited)).toEqual([]);
    expect([local.read("h2.copy"), local.read("h2.peers")]).toEqual(["new\n", "new\nh2\n"]);
  });
});

test("a handler is certain to run if a new or removed step notifies it besides an uncertain one", async () => {
  const local = setUp(["h1"]);
  const extra = file("extra", '"x"', "notify = [handler.reload]");
  const rotate = command("rotate", `echo new >${at("key.pub")}`);
  await local.run(exchange(reads.read_file, 1));
  const added = await local.shown(exchange(reads.read_file, 1, rotate, extra));
  expect(added).toMatch(/! reload .* will run because extra will change\n/);
  await local.run(exchange(reads.read_file, 1, "", extra));
  const removed = await local.shown(exchange(reads.read_file, 1, rotate));
  expect(removed).toMatch(/! reload .* will run because extra was removed\n/);
  expect(removed).toMatch(/~ peers .* may change because/);
});

describe("a for_each over a result that changes unexpectedly", () => {
  const rotate = command("rotate", "ROOT/tool", 'when = host.name == "h1"');
  const copies = (forEach: string) =>
    step(
      "copies",
      "file",
      [`path = "${at("copy.${each.key}")}"`, "content = each.value"],
      `for_each = ${forEach}`,
    );
  const contents = "{ for name, one in circuit.c.steps.public : name => one.content }";
  const newKeys =
    'toset([for word in split("\\n", circuit.c.steps.public["h1"].content) : word if word == "new"])';

  test.for([
    ["a value", contents, "h2.copy.h1", "new\n"],
    ["a new key", newKeys, "h2.copy.new", "new"],
  ] as const)("stops the hosts that lack %s", async ([, forEach, name, content]) => {
    const local = setUp();
    await local.run(key + readFile("key.pub"));
    await local.run(key + readFile("key.pub") + copies(forEach));
    local.write("tool", `echo new >${local.path("h1.key.pub")}`);
    const edited = key + rotate + readFile("key.pub") + copies(forEach);
    expect(await local.run(edited)).toEqual([changed("h1"), changed("h2")]);
    expect(await local.run(edited)).toEqual([]);
    expect(local.read(name)).toBe(content);
  });
});

describe("a file that exists already", () => {
  const copy = file("copy", "step.public.content");

  test.for([
    ["no step creates the file", "", readFile("key.pub")],
    ["known_in_plan is false", key, readFile("key.pub", "known_in_plan = false")],
  ])("is read after any program if %s", async ([, source, read]) => {
    const local = setUp(["h1"]);
    local.write("h1.key.pub", "old");
    local.write("tool", `echo new >${local.path("h1.key.pub")}`);
    await local.run(source! + read + copy);
    expect(await local.run(source + command("rotate", "ROOT/tool") + read + copy)).toEqual([]);
    expect(local.read("h1.copy")).toBe("new\n");
  });

  test.for([
    ["an unchanged step", copy, [changed("h1")]],
    ["a new step", file("later", "step.public.content"), [changed("h1")]],
    ["no step that depends on the difference", file("later", "tostring(step.public.exists)"), []],
  ] as const)("changes unexpectedly before %s", async ([, user, errors]) => {
    const local = setUp(["h1"]);
    local.write("tool", `echo new >${local.path("h1.key.pub")}`);
    await local.run(key + readFile("key.pub") + (user === copy ? copy : ""));
    const edited = key + command("rotate", "ROOT/tool") + readFile("key.pub") + user;
    expect(await local.run(edited)).toEqual(errors);
    expect(existsSync(local.path("h1.later"))).toBe(errors.length === 0);
    expect(await local.run(edited)).toEqual([]);
  });
});

test("a disabled step neither fails nor stops its host for the value of a host that is down", async () => {
  const local = setUp();
  local.down.add("h2");
  const users = [
    file("all", 'join("", [for one in circuit.c.steps.public : one.content])', "when = false"),
    file("one", 'circuit.c.steps.public["h2"].content', "when = false"),
  ];
  const errors = await local.run(key + readFile("key.pub") + users.join("") + file("last", '"x"'));
  expect(errors).toEqual([expect.stringMatching(/^h2: /)]);
  expect(local.read("h1.last")).toBe("x");
});

test("-drift-only does not blame a disabled step for an unknown value", async () => {
  const local = setUp();
  const steps = file("conf", '"1"') + readFile("conf") + file("copy", "step.public.content", "when = false");
  await local.run(steps);
  local.write("h1.conf", "edited");
  expect((await local.repair(steps)).review).toBeUndefined();
  expect(local.read("h1.conf")).toBe("1");
});
