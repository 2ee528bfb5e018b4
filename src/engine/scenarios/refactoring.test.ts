/** Tests that renaming and moving steps and handlers changes no host and loses no notification (rule C21). */
import { describe, expect, test } from "vitest";
import { classifyEffect } from "../json/change-effect.ts";
import { memoryProject, unitHandler } from "../testing/memory-project.ts";

/** Returns a step that manages the object `object` and notifies `handler`. */
const step = (name: string, object: string, handler = "h", more = "") =>
  `step "${name}" {\n${more}\nnotify = [handler.${handler}]\nthing {\nname = "${object}"\ncontent = ${object === "a" ? "var.v" : '"fixed"'}\n}\n}\n`;
const circuit = (name: string, ...members: string[]) =>
  `circuit "${name}" {\nhosts = { h0 = "h0" }\n${members.join("")}}\n`;
const web = (...members: string[]) => circuit("web", ...members);
const call = (name: string, source: string, more = "") =>
  `module "${name}" {\nsource = "./${source}"\nv = var.v\n${more}\n}\n`;
const sites = (keys: string) => call("site", "site", `for_each = ${keys}\nobject = each.value`);
const [a, b, h] = [step("a", "a"), step("b", "b"), unitHandler("h", 0)];

function project() {
  const created = memoryProject(["h0"]);
  const module = (name: string, members: string, more = "") =>
    created.write(`variable "v" {}\n${more}circuit "${name}" {\n${members}}\n`, `${name}/main.circuit.hcl`);
  module("bundle", a + h);
  module("plain", a.replace("notify = [handler.h]", ""));
  module("job", 'step "run" {\nrunner {\nname = "once"\n}\n}\n');
  created.write('variable "v" {}\ncircuit "job" {\n}\n', "idle/main.circuit.hcl");
  module("outer", call("inner", "../bundle"));
  module(
    "site",
    `step "conf" {\nnotify = [handler.h]\nthing {\nname = var.object\ncontent = var.object == "a" ? var.v : "fixed"\n}\n}\n${h}`,
    'variable "object" {}\n',
  );
  const apply = (text: string, v = "1", options = {}) => {
    created.write(text);
    return created.apply(v, options);
  };
  return { apply, host: created.hosts.get("h0")! };
}

const layouts: Readonly<Record<string, string>> = {
  "other names": web(step("x", "a", "g"), step("y", "b", "g"), unitHandler("g", 0)),
  "another circuit": circuit("app", a, b, h),
  "two circuits": web(b, h) + circuit("app", a, h),
  "a module with its own handler": web(call("m", "bundle"), b, h),
  "a module that notifies": web(call("m", "plain", "notify = [handler.h]"), b, h),
  "a nested module": web(call("m", "outer"), b, h),
  "modules with for_each": web(sites('{ one = "a", two = "b" }')),
  "modules with other keys, beside an unused handler": web(sites('{ uno = "a", dos = "b" }'), h),
};
const inline = web(a, b, h);
const edits = [
  ...Object.entries(layouts).flatMap(([name, text]) => [
    [`to ${name}`, inline, text] as const,
    [`from ${name}`, text, inline] as const,
  ]),
  [
    "between for_each keys",
    web(sites('{ one = "a", two = "b" }')),
    web(sites('{ x = "a", y = "b" }')),
  ] as const,
  ["between module calls", web(call("m", "bundle"), b, h), web(call("n", "bundle"), b, h)] as const,
];

describe.each(edits)("a refactoring %s", (_, before, after) => {
  test("changes nothing, and later changes still notify", async () => {
    const { apply } = project();
    await apply(before);
    const { plan, on, problems } = await apply(after);
    expect(problems.filter((problem) => !problem.startsWith("Unused handler"))).toEqual([]);
    expect(on("h0")).toBe("");
    expect(plan!.changes.map(classifyEffect)).not.toContain("runs");
    expect(plan!.changes.filter(({ role, movedFrom }) => role === "step" && movedFrom)).not.toEqual([]);
    const again = await apply(after);
    expect(again.plan!.changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
    expect((await apply(after, "2")).on("h0")).toBe("a unit0");
  });

  test("with a change runs the handler once", async () => {
    const { apply } = project();
    await apply(before);
    expect((await apply(after, "2")).on("h0")).toBe("a unit0");
  });

  test.each([
    ["has failed", "service unit0", {}],
    ["was excluded", undefined, { exclude: [before.includes("handler.g") ? "g" : "h"] }],
  ])("runs a handler that %s", async (_reason, fails, options) => {
    const { apply, host } = project();
    await apply(before);
    if (fails !== undefined) host.fails = fails;
    expect((await apply(before, "2", options)).on("h0")).toBe("a");
    delete host.fails;
    expect((await apply(after, "2")).on("h0")).toMatch(/^unit0/);
  });
});

test.each([
  ["another action", web(a, b, h), web(step("a", "a", "g"), b, h, unitHandler("g", 1)), "unit1"],
  ["a removed notify", inline, web(a.replace("notify = [handler.h]", ""), b, h), ""],
  [
    "a step that passes to another service",
    inline,
    web(a, step("b", "c", "g"), h, unitHandler("g", 1)),
    "b c unit0 unit1",
  ],
  ["a removal beside a rename", inline, circuit("app", a, h), "b unit0"],
  [
    "a renamed step that is disabled",
    web(step("a", "a", "h", "when = false"), h),
    web(step("x", "a", "h", "when = false"), h),
    "",
  ],
])("handles %s", async (_, before, after, expected) => {
  const { apply } = project();
  await apply(before);
  expect((await apply(after)).on("h0")).toBe(expected);
});

test("keeps a handler pending when the disabled step that notified it is renamed", async () => {
  const { apply, host } = project();
  await apply(web(a, h));
  host.fails = "service unit0";
  await apply(web(step("a", "a", "h", "when = false"), h));
  delete host.fails;
  expect((await apply(web(step("x", "a", "h", "when = false"), h))).on("h0")).toBe("unit0");
});

test("moves a step whose identity refers to another moved step", async () => {
  const { apply } = project();
  const text = (first: string, second: string) =>
    web(step(first, "a"), step(second, `\${step.${first}.name}2`), h);
  await apply(text("a", "b"));
  const { plan } = await apply(text("x", "y"));
  expect(plan!.changes.flatMap(({ member, movedFrom }) => (movedFrom ? member : []))).toEqual(["x", "y"]);
});

test("does not move a step whose old name is not selected", async () => {
  const { apply } = project();
  const text = (name: string) => web(step(name, "a").replace("notify = [handler.h]", ""));
  await apply(text("a"));
  const { plan } = await apply(text("x"), "1", { step: ["x"] });
  expect(plan!.changes.map(({ member, movedFrom }) => [member, movedFrom])).toEqual([["x", undefined]]);
});

describe("a moved block with the names of a plan", () => {
  const command = 'step "run" {\nrunner {\nname = "once"\n}\n}\n';
  const moved = (from: string, to: string) => `moved {\nfrom = ${from}\nto = ${to}\n}\n`;
  const job = (name: string, more = "") => call(name, "job", more);

  test.each([
    ["into a module", web(command), web(job("m"), moved("web / run", "web / m / run"))],
    ["to another circuit", web(command), circuit("app", command, moved('"web/run"', '"app/run"'))],
    ["out of a module", web(job("m")), web(call("m", "idle"), command, moved("web / m / run", "web / run"))],
    [
      "between modules",
      web(job("m")),
      web(call("m", "idle"), job("n"), moved("web / m / run", "web / n / run")),
    ],
    [
      "with the key of its module",
      web(job("m", "for_each = { x = 1 }")),
      web(job("m", "for_each = { y = 1 }"), moved('web / m["x"]', 'web / m["y"]')),
    ],
    [
      "that had two former names",
      web(command),
      web(job("m"), moved("web / run", "web / m / run"), moved("web / later", "web / m / run")),
    ],
  ])("moves a command %s", async (_, before, after) => {
    const { apply } = project();
    expect((await apply(before)).on("h0")).toBe("once");
    const { on, problems } = await apply(after);
    expect([on("h0"), problems]).toEqual(["", []]);
  });
});
