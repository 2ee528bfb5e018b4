/** Tests that a removal notifies a handler which is deleted or disabled with it (rule C22). */
import { describe, expect, test } from "vitest";
import { memoryProject, thingStep, unitHandler } from "../testing/memory-project.ts";

const site = `variable "v" {\n}\ncircuit "site" {\n${thingStep("conf", "notify = [handler.reload]")}${unitHandler("reload", 0)}}\n`;
const call = (more = "") => `module "site" {\nsource = "./site"\nv = var.v\n${more}\n}\n`;
const circuit = (body: string, hosts = '{ h0 = "h0" }') =>
  `circuit "c" {\nhosts = ${hosts}\n${body}${thingStep("last")}}\n`;

async function deployWith(body: string, order = "conf unit0 last") {
  const project = memoryProject(["h0"]);
  project.write(site, "site/main.circuit.hcl");
  const apply = async (text: string, v = "1", more = {}) => {
    project.write(text);
    return project.apply(v, more);
  };
  expect((await apply(circuit(body))).on("h0")).toBe(order);
  return { apply, host: project.hosts.get("h0")! };
}

describe.each([
  ["a deleted module", call(), ""],
  ["a disabled module", call(), call("when = false")],
  ["a module that loses its key", call("for_each = { a = 1 }"), call("for_each = {}")],
  ["a circuit", thingStep("conf", "notify = [handler.reload]") + unitHandler("reload", 0), ""],
])("the handler of %s", (name, before, after) => {
  // The circuit's own handler follows all steps, and that of a module precedes the later ones.
  const start = async () => deployWith(before, name === "a circuit" ? "conf last unit0" : "conf unit0 last");

  test("runs once after the removal", async () => {
    const { apply } = await start();
    expect((await apply(circuit(after))).on("h0")).toBe("conf unit0");
    expect((await apply(circuit(after))).on("h0")).toBe("");
  });

  test.each(["drop conf", "service unit0"])("still runs after %s has failed", async (command) => {
    const { apply, host } = await start();
    host.fails = command;
    expect((await apply(circuit(after))).outcome?.failed).toHaveLength(1);
    delete host.fails;
    expect((await apply(circuit(after))).on("h0")).toMatch(/^(conf )?unit0$/);
    expect((await apply(circuit(after))).on("h0")).toBe("");
  });

  test("runs if it was pending before the removal", async () => {
    const { apply, host } = await start();
    host.fails = "service unit0";
    expect((await apply(circuit(before), "2")).outcome?.failed).toHaveLength(1);
    delete host.fails;
    expect((await apply(circuit(after), "2")).on("h0")).toMatch(/^conf .*unit0/);
  });
});

test("names the command that discards a failing handler", async () => {
  const { apply, host } = await deployWith(call());
  host.fails = "service unit0";
  expect((await apply(circuit(""))).problems.join()).toContain(
    `conn3x state rm 'module.c__site.conn3x_service_action.site__reload["h0"]'`,
  );
});

test("runs a deleted handler after the steps that remain", async () => {
  const { apply } = await deployWith(call());
  expect((await apply(circuit(""), "2")).on("h0")).toBe("conf last unit0");
});

test("does not run a deleted handler if its step keeps its object", async () => {
  const step = (notify: string) => thingStep("conf", `on_remove = "keep"\n${notify}`);
  const { apply } = await deployWith(
    step("notify = [handler.reload]") + unitHandler("reload", 0),
    "conf last unit0",
  );
  expect((await apply(circuit(""))).on("h0")).toBe("");
});

test.each([
  ["a destroy runs no handlers", circuit(call()), { mode: "destroy" }],
  ["its host is removed", circuit(call(), "{}"), {}],
])("reports that the service keeps running because %s", async (reason, text, options) => {
  const { apply } = await deployWith(call());
  const { plan, on } = await apply(text, "1", options);
  expect(on("h0")).toBe("last conf");
  expect(plan?.changes.flatMap(({ decision }) => decision.runEvidence?.obstacle?.reason ?? [])).toEqual([
    `${reason}; if the service is running, it keeps its old configuration`,
  ]);
});
