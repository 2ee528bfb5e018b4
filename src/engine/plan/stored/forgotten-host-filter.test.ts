import { expect, test } from "vitest";
import { loadConfiguration } from "../../../compiler/index.ts";
import { kinds } from "../../../resources/index.ts";
import { loadKnownConfiguration } from "../../external/plan/static-configuration.ts";
import { memoryProject } from "../../testing/memory-project.ts";
import { createForgottenHostFilter } from "./forgotten-host-filter.ts";

const forget = 'on_host_removed = "forget"';

test.each([
  ["forgets a host that no other instance has", forget, '{ a = "m1", b = "m1" }', ""],
  ["deletes from a host that another instance has", forget, '{ a = "m1", c = "m2" }', "b"],
  ["forgets the hosts of the last instances", forget, "{}", ""],
  ["deletes without on_host_removed", "", '{ a = "m1", b = "m1" }', "c"],
])("a module that loses an instance %s", async (_, setting, remaining, deleted) => {
  const { write, apply } = memoryProject(["m1", "m2"]);
  write(
    `variable "name" {}\nvariable "host" {}\ncircuit "c" {\nhosts = { (var.host) = var.host }\n${setting}
    step "one" {\nthing {\nname = var.name\ncontent = "x"\n}\n}\n}\n`,
    "app/main.circuit.hcl",
  );
  const call = (instances: string) =>
    write(
      `module "app" {\nsource = "./app"\nfor_each = ${instances}\nname = each.key\nhost = each.value\n}\n`,
    );
  call('{ a = "m1", b = "m1", c = "m2" }');
  await apply("1");
  call(remaining);
  const { problems, on, plan } = await apply("1");
  expect(problems).toEqual([]);
  expect(plan!.changes.some(({ decision }) => decision.action === "delete")).toBe(true);
  expect(on("m1") + on("m2")).toBe(deleted);
});

test.each([
  ["forgets a host that keeps no step", "keyed", [], true],
  ["does not forget a host that keeps another step", "keyed", ["one"], false],
  ["does not forget a host whose last step was deleted", "deleted", [], false],
])("a circuit whose hosts only the engine can list %s", async (_, removed, remaining, isForgotten) => {
  const { directory, write } = memoryProject([]);
  const steps = `step "keyed" {\nfor_each = toset(["x"])\ndirectory { path = "/x" }\n}\n`;
  write(
    `circuit "c" {\nhosts = data.other_machines.all.hosts\n${forget}\n${steps}}\ndata "other_machines" "all" {}\n`,
  );
  const { loaded } = loadKnownConfiguration(await loadConfiguration(directory, { kinds }), []);
  const toInstance = (step: string) => ({
    subject: { address: `conn3x_directory.c__${step}["m1/x"]`, circuit: "c", host: "m1" },
  });
  const deletion = { ...toInstance(removed), reason: { kind: "removed" } } as const;
  const filter = createForgottenHostFilter(loaded, [deletion], remaining.map(toInstance));
  expect(filter(deletion.subject)).toBe(isForgotten);
});
