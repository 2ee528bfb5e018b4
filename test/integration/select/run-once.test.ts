/** Tests the host of a `run_once` step when the hosts of its circuit change. */
import { expect, test } from "vitest";
import { memoryProject, thingStep } from "../../../src/engine/testing/memory-project.ts";

const once = (name: string) => thingStep(name, "run_once = true", "host.name");
const password = once("password") + thingStep("config", "", "step.password.content");
const call = (source: string, more = "") => `module "m" {\nsource = "./${source}"\n${more}\n}\n`;
const action = (type: string) => `${type} "${type}" {\nservice {\nname = "unit0"\naction = "restart"\n}\n}\n`;
const listHosts = (names: string) =>
  `hosts = { ${[...names].map((name) => `${name} = "${name}"`).join(", ")} }`;
const circuit = (members: string) => (names: string) => `circuit "c" {\n${listHosts(names)}\n${members}}\n`;

/** Applies a configuration to the hosts b and c. */
async function deploy(write: (names: string) => string) {
  const project = memoryProject(["a", "b", "c"]);
  project.write(`circuit "role" {\n${password}}\n`, "role/main.circuit.hcl");
  project.write(
    `variable "name" {}\ncircuit "role" {\n${thingStep("password", "", "var.name")}}\n`,
    "named/main.circuit.hcl",
  );
  const apply = (text: string, options = {}) => {
    project.write(text);
    return project.apply("one", options);
  };
  expect((await apply(write("bc"))).problems).toEqual([]);
  const findHosts = (name: string) =>
    [...project.hosts].flatMap(([host, { things }]) => (things.has(name) ? host : []));
  return { ...project, apply, findHosts };
}

test.each([
  ["a step", circuit(password)],
  ["a step with for_each", circuit(thingStep("password", 'run_once = true\nfor_each = toset(["k"])'))],
  ["a step in a module", circuit(call("role"))],
  ["a module with an argument for each host", circuit(call("named", "run_once = true\nname = host.name"))],
  ["a step in a module outside a circuit", (names: string) => call("role", listHosts(names))],
])("keeps the host of %s when a host that sorts first is added", async (_, write) => {
  const { apply, findHosts } = await deploy(write);
  const { problems, on } = await apply(write("abc"));
  expect([problems, findHosts("password"), on("b"), on("c")]).toEqual([[], ["b"], "", ""]);
});

test("passes the stored result to a new host if the step's host is excluded or unreachable", async () => {
  const { apply, hosts, findHosts } = await deploy(circuit(password));
  hosts.get("b")!.isDown = true;
  await apply(circuit(password)("abc"), { limit: ["a"] });
  expect([...hosts.get("a")!.things]).toEqual([["config", "b"]]);
  await apply(circuit(password)("abc"));
  expect(findHosts("password")).toEqual(["b"]);
});

test("runs a new step, and one that gains run_once, on the same host", async () => {
  const { apply, findHosts } = await deploy(circuit(thingStep("early") + password));
  await apply(circuit(thingStep("early") + password)("abc"));
  const { problems } = await apply(circuit(once("new") + once("early") + password)("abc"));
  expect([problems, ...["new", "early", "password"].map(findHosts)]).toEqual([[], ["b"], ["b"], ["b"]]);
});

test("follows a moved block", async () => {
  const step = thingStep("password", "run_once = true");
  const { apply } = await deploy(circuit(step));
  const moved = "moved {\nfrom = host.b\nto = host.z\n}\n";
  const { problems, hosts } = await apply(circuit(step + moved)("abc").replace("b =", "z ="));
  expect([problems, hosts]).toEqual([[], []]);
});

test.each([
  ["", "ac", {}, 'b is no longer a host of circuit "c"'],
  ["rollout {}\n", "abc", {}, "with a rollout block"],
  ["rollout {}\n", "abc", { limit: ["a"] }, "with a rollout block"],
  [`maintenance "m" {\n${action("before")}${action("after")}}\n`, "abc", {}, "with a maintenance block"],
])("warns that the step moves with %j on the hosts %s and %j", async (block, names, options, reason) => {
  const { apply } = await deploy(circuit(password + block));
  const { problems, on } = await apply(circuit(password + block)(names), options);
  expect(on("a")).toContain("password");
  expect(problems).toEqual([
    expect.stringMatching(`^"password" will run again, on a instead of b: .*${reason}`),
  ]);
});

test("stays on the host that the warning advises to put first", async () => {
  const { apply, findHosts } = await deploy(circuit(`${password}rollout {}\n`));
  const { problems } = await apply(circuit(`${password}rollout { first = ["b"] }\n`)("abc"));
  expect([problems, findHosts("password")]).toEqual([[], ["b"]]);
});

const migration = `step "migrate" {\nrun_once = true\nfor_each = toset([var.v])\nrunner {\nname = "migrate"\n}\n}\n`;
const release = migration + thingStep("current", "", "step.migrate[var.v].name");

test.each(["", 'rollout {\nfirst = ["b"]\n}\n'])(
  "follows the advice to move a step off a host that is down with %j",
  async (block) => {
    const project = memoryProject(["b", "c"]);
    project.write(circuit(release + block)("bc"));
    await project.apply("one");
    project.hosts.get("b")!.isDown = true;
    expect((await project.apply("two", { limit: ["c"] })).problems.join()).toContain("pass -run-once-on=c ");
    const { problems, on } = await project.apply("two", { limit: ["c"], runOnceOn: "c" });
    expect([problems, on("c")]).toEqual([[], "migrate"]);
  },
);

test("advises -run-once-on in a plain apply whose first host is down", async () => {
  const project = memoryProject(["b", "c"]);
  project.write(circuit(release)("bc"));
  await project.apply("one");
  project.hosts.get("b")!.isDown = true;
  expect((await project.apply("one")).problems.join()).not.toContain("-run-once-on");
  expect((await project.apply("two")).problems.join()).toContain("pass -limit='!b' -run-once-on=c.");
  const { problems, on } = await project.apply("two", { limit: ["!b"], runOnceOn: "c" });
  expect([problems, on("c")]).toEqual([[], "migrate"]);
});

test("starts a rollout with the host of -run-once-on, and rejects a host without such steps", async () => {
  const project = memoryProject(["a", "b", "c"]);
  project.write(circuit(`${migration}${thingStep("page")}rollout {\nfirst = ["b"]\n}\n`)("abc"));
  expect((await project.apply("one", { runOnceOn: "c" })).hosts).toEqual(["c", "c", "b", "a"]);
  expect((await project.apply("one", { runOnceOn: "d" })).problems.join()).toContain('Unknown host "d"');
});
