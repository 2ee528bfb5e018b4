/**
 * Tests problems that users have reported with Ansible's tags, limits, batches, handlers and roles. Numbers without a
 * repository refer to issues in ansible/ansible.
 */
import { expect, test } from "vitest";
import { validateLimit } from "../../../src/engine/select/selection-options.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";

const notify = "notify = [handler.reload]";
const dependsOnReload = "depends_on = [handler.reload]";
const reload = unitHandler("reload", 0);
const rollout = (setting: string): string => `rollout {\n${setting}\n}\n`;
const role = (name: string, more = "", v = "var.v"): string =>
  `module "${name}" {\nsource = "./role"\nv = ${v}\n${more}\n}\n`;
const migrate = thingStep("migrate", "run_once = true") + thingStep("app");

function project(members: string, inRole = "") {
  const testProject = memoryProject(["a", "b", "dev.1"]);
  const hosts = '{ a = "a", b = { address = "b", groups = ["dev-db"] }, "dev.1" = "dev.1" }';
  testProject.write(`circuit "c" {\nhosts = ${hosts}\n${members}}\n`);
  testProject.write(`variable "v" {}\ncircuit "role" {\n${inRole}}\n`, "role/main.circuit.hcl");
  return testProject;
}

test.each([
  ["null", "a a b dev.1"],
  ['["dev-db"]', "b b a dev.1"],
  ['["d?v.[!2]", "b"]', "dev.1 dev.1 b a"],
  ['["dev.*"]', "dev.1 dev.1 a b"],
  ['["all", "b"]', "a a b dev.1"],
])(
  "#9861: runs a run_once step once and before later steps in a rollout with first = %s",
  async (first, order) => {
    for (const members of [migrate, role("app")]) {
      const { hosts, problems } = await project(rollout(`first = ${first}`) + members, migrate).apply("one");
      expect([problems, hosts.join(" ")]).toEqual([[], order]);
    }
  },
);

test("#4335: warns when a limit excludes the host of a run_once step", async () => {
  const { on, problems } = await project(migrate).apply("one", { limit: ["b"] });
  expect([on("b"), problems]).toEqual([
    "app",
    [expect.stringContaining('"migrate" runs once, on a, which is not selected')],
  ]);
});

test("patrickjahns/ansible-role-promtail#112: warns when a run_once step is in a module that is disabled on the first host", async () => {
  const { problems } = await project(role("app", 'when = host.name != "a"'), migrate).apply("one");
  expect(problems).toEqual([
    expect.stringContaining(
      "on a, where its condition is false: The step will not run on any host, even though its condition is true on b",
    ),
  ]);
});

const withFacts =
  thingStep("named", 'tags = ["x"]', "host.facts.hostname") + thingStep("plain", 'tags = ["y"]');

test("#57529: provides facts to a step that is selected by tag", async () => {
  const testProject = project(withFacts);
  await testProject.apply("one", { tags: ["x"] });
  expect([...testProject.hosts.get("b")!.things]).toEqual([["named", "b"]]);
});

test.each([{ tags: ["y"] }, { skipTags: ["x"] }])(
  "#31569: does not read unused facts with %j",
  async (names) => {
    const { plan } = await project(withFacts).apply("one", { ...names, limit: ["a"] });
    expect(plan?.changes.map(({ member }) => member)).toEqual(["plain"]);
  },
);

test("#10758: keeps the position of a handler in a module that is selected by tag", async () => {
  const testProject = project(
    role("app", 'tags = ["x"]'),
    thingStep("start", notify) + thingStep("end", dependsOnReload) + reload,
  );
  expect((await testProject.apply("one", { tags: ["x"] })).on("a")).toBe("start unit0 end");
});

test("#41313: runs a handler once at its usual position when the step that depends on it is disabled", async () => {
  const members =
    thingStep("start", notify) + thingStep("check", `when = host.name == "a"\n${dependsOnReload}`);
  const { on } = await project(members + thingStep("end") + reload).apply("one");
  expect([on("a"), on("b")]).toEqual(["start unit0 check end", "start unit0 end"]);
});

test("#82531: runs a module's handler for each call of the module", async () => {
  const start = `step "start" {\n${notify}\nthing {\nname = var.v\ncontent = "x"\n}\n}\n`;
  const testProject = project(role("one", "", '"first"') + role("two", "", '"second"'), start + reload);
  expect((await testProject.apply("one")).on("a")).toBe("first unit0 second unit0");
});

test("#82267: continues after a whole batch fails if max_failures allows it", async () => {
  const testProject = project(rollout('max_failures = "100%"') + thingStep("app"));
  for (const host of ["a", "b"]) testProject.hosts.get(host)!.fails = "put";
  expect((await testProject.apply("one")).hosts).toEqual(["dev.1"]);
});

test("#56265: counts an unreachable host as failed", async () => {
  const testProject = project(rollout("batch = 1") + thingStep("app"));
  await testProject.apply("one");
  testProject.hosts.get("b")!.isDown = true;
  const { hosts, outcome } = await testProject.apply("two");
  expect([hosts, outcome?.failed.map(({ host }) => host)]).toEqual([["a"], ["b"]]);
});

test("#32906: matches a pattern against both host names and group names", async () => {
  const { hosts } = await project(thingStep("app")).apply("one", { limit: ["dev*"] });
  expect(hosts.sort()).toEqual(["b", "dev.1"]);
});

test("#85278: rejects a limit that contains only separators instead of selecting all hosts", async () => {
  expect(validateLimit(",")).toContain("must not contain an empty host pattern");
  expect((await project(thingStep("app")).apply("one", { limit: [":"] })).plan).toBeUndefined();
});
