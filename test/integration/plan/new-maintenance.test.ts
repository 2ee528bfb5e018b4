/** Tests a `maintenance` block that is added together with a change that it watches (rule C16). */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

/** Returns a command that logs its name, and fails while the file `fail-NAME` exists. */
const command = (name: string): string =>
  `command {\nrun = "cd ROOT; echo \${host.name} ${name} >>log; ! [ -e fail-${name} ]"\n}\n`;
const unit = (release: number): string =>
  step(
    "unit",
    "file",
    ['path = "ROOT/${host.name}"', `content = "${release}"`],
    "notify = [handler.restart]",
  );
const service = (release: number): string => `${unit(release)}handler "restart" {\n${command("restart")}}\n`;
const block = (drain = command("drain")): string =>
  `maintenance "m" {\nbefore "mute" {\n${command("mute")}}\nbefore "drain" {\n${drain}}\nafter "ready" {\n${command("ready")}}\n}\n`;
const on = (host: string, names: string) => names.split(" ").map((name) => `${host} ${name}`);

function setUp(hosts = ["h1"]) {
  const circuit = createLocalCircuit(hosts);
  /** Applies the members while one command fails, and returns the outcome with the log. */
  async function apply(members: string, failing = "none") {
    writeFileSync(circuit.path(`fail-${failing}`), "");
    const { outcome } = await circuit.apply(members);
    rmSync(circuit.path(`fail-${failing}`));
    const path = circuit.path("log");
    const log = existsSync(path) ? readFileSync(path, "utf8").trim().split("\n") : [];
    rmSync(path, { force: true });
    return { ...outcome, log };
  }
  return { ...circuit, apply };
}

test("drains each host in its own batch", async () => {
  const { apply, shown } = setUp(["h1", "h2"]);
  const rollout = "rollout {\nbatch = 1\n}\n";
  await apply(service(1) + rollout);
  const edited = service(2) + rollout + block();
  expect(await shown(edited)).toMatch(/mute.*first.*drain.*first.*unit/s);
  const { log, failed, notDone } = await apply(edited);
  expect(log).toEqual(["h1", "h2"].flatMap((host) => on(host, "mute drain restart ready")));
  expect([failed, notDone]).toEqual([[], []]);
  expect((await apply(edited)).log).toEqual([]);
});

test("does not drain a host on which nothing else changes", async () => {
  const { apply } = setUp();
  await apply(service(1));
  expect((await apply(service(1) + block())).log).toEqual(on("h1", "ready"));
});

test("changes nothing if the drain fails, and drains again in the next apply", async () => {
  const { apply, path } = setUp();
  await apply(service(1));
  expect((await apply(service(2) + block(), "drain")).log).toEqual(on("h1", "mute drain"));
  expect(readFileSync(path("h1"), "utf8")).toBe("1");
  expect((await apply(service(2) + block())).log).toEqual(on("h1", "mute drain restart ready"));
});

test("runs the second action if the first one has failed", async () => {
  const { apply } = setUp();
  await apply(service(1));
  await apply(service(2) + block(), "mute");
  expect((await apply(service(2) + block())).log).toEqual(on("h1", "mute drain restart ready"));
});

test("reports the host that a failure leaves drained, and returns it to service after a revert", async () => {
  const { apply } = setUp(["h1", "h2"]);
  const rollout = "rollout {\nbatch = 1\n}\n";
  await apply(service(1) + rollout);
  const { inMaintenance } = await apply(service(2) + rollout + block(), "restart");
  expect(inMaintenance?.hosts).toEqual(["h1"]);
  expect((await apply(service(1) + rollout + block())).log).toContain("h1 ready");
});

test("drains a host for an action that becomes enabled", async () => {
  const { apply } = setUp();
  const render = (release: number) => service(release) + block(`when = ${release > 1}\n${command("drain")}`);
  await apply(render(1));
  expect((await apply(render(2))).log).toEqual(on("h1", "mute drain restart ready"));
  expect((await apply(render(2))).log).toEqual([]);
});

test("does not drain a host whose first apply has failed", async () => {
  const { apply } = setUp();
  await apply(service(1) + block(), "restart");
  expect((await apply(service(2) + block())).log).toEqual(on("h1", "restart ready"));
});

const withoutHandler = step("unit", "file", ['path = "ROOT/${host.name}"', 'content = "1"']);

test("drains a host whose circuit gets its first handler together with the block", async () => {
  const { apply } = setUp();
  await apply(withoutHandler);
  const added = step("added", "file", ['path = "ROOT/added"', 'content = "1"']);
  expect((await apply(service(2) + added + block())).log).toEqual(on("h1", "mute drain restart ready"));
});

test("drains such a host after the rollout has stopped in an earlier batch", async () => {
  const { apply } = setUp(["h1", "h2"]);
  const rollout = "rollout {\nbatch = 1\n}\n";
  await apply(withoutHandler + rollout);
  const edited = service(2) + rollout + block();
  expect((await apply(edited, "drain")).log).toEqual(on("h1", "mute drain"));
  expect((await apply(edited)).log).toEqual(
    ["h1", "h2"].flatMap((host) => on(host, "mute drain restart ready")),
  );
});

test("fails the plan if the action needs a result of the apply", async () => {
  const { apply, diagnostics } = setUp();
  await apply(service(1));
  const drain = 'command {\nrun = "echo ${step.unit.revision}"\n}\n';
  const found = await diagnostics(service(2) + block(drain));
  expect(found.map(({ severity, code }) => `${severity} ${code}`)).toEqual([
    "error before-action-cannot-run",
  ]);
});
