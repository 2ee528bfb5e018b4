/** Tests that plans, the history and `-drift-only` tell a user's edit from an update of the state alone (rule D8). */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listAppliedChanges } from "../../../src/engine/history/apply-recorder.ts";
import { ApplyEventRecorder } from "../../../src/engine/json/index.ts";
import { createLocalCircuit } from "./local-circuit.ts";

const file = (name: string, more = "", settings = "") =>
  `step "${name}" {\n${more}\nfile {\npath = "ROOT/${name}"\ncontent = "good\\n"\n${settings}\n}\n}\n`;
const reload = (log = "reload") =>
  `handler "reload" {\nrestore_on_failure = true\ncommand {\nrun = "echo ${log} >>ROOT/runs"\n}\n}\n`;
const seed = (more = "") =>
  `step "seed" {\nfor_each = toset(["a"])\n${more}\ncommand {\nrun = "echo seed >>ROOT/runs"\n}\n}\n`;
const site = file("config", "notify = [handler.reload]") + seed() + reload();

async function applyFirst(steps: string) {
  const circuit = createLocalCircuit();
  await circuit.apply(steps);
  writeFileSync(circuit.path("runs"), "");
  return { ...circuit, read: (name: string) => readFileSync(circuit.path(name), "utf8") };
}

/** Applies {@link site}, and leaves a state without the settings that earlier releases did not fill in. */
async function applyAsEarlierRelease() {
  const circuit = await applyFirst(site);
  const later = ["restored_by", "restore_name", "step_address", "loop_lock"];
  const state = JSON.parse(circuit.read("terraform.tfstate"), (key, value) =>
    later.includes(key) ? null : value,
  );
  writeFileSync(circuit.path("terraform.tfstate"), JSON.stringify(state));
  return circuit;
}

test.each([
  ["an edited", (path: string) => writeFileSync(path, "edited\n")],
  ["a deleted", rmSync],
])("-drift-only repairs %s file whose state an upgrade also updates", async (_, damage) => {
  const { path, read, repair, plan } = await applyAsEarlierRelease();
  damage(path("config"));
  expect((await repair(site)).review).toBeUndefined();
  expect([read("config"), read("runs")]).toEqual(["good\n", "reload\n"]);
  expect((await plan(site)).changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
});

test("-drift-only runs nothing for an upgrade alone", async () => {
  const { read, repair } = await applyAsEarlierRelease();
  expect([(await repair(site)).review, read("runs")]).toEqual([undefined, ""]);
});

test("neither the plan nor the history describes an upgrade as an edit", async () => {
  const { path, plan, shown } = await applyAsEarlierRelease();
  expect(await shown(site)).not.toContain("configuration");
  writeFileSync(path("config"), "edited\n");
  expect(await shown(site)).toMatch(/config .*changed outside Conn3x and will be reverted/);
  const recorded = [...listAppliedChanges(await plan(site), new ApplyEventRecorder(), undefined)];
  expect(recorded.find(({ step }) => step === "c/config")?.reasons).toEqual([
    { kind: "drift", settings: ["content", "sha256"] },
  ]);
  expect(recorded.flatMap(({ reasons = [] }) => reasons).filter(({ kind }) => kind === "config")).toEqual([]);
});

test.each([
  ["the content", site.replace("good", "other")],
  ["on_remove", site.replace("notify", 'on_remove = "keep"\nnotify')],
  ["the handler's command", site.replace("echo reload", "echo restart")],
  ["notify", site.replace("notify = [handler.reload]", "")],
])("-drift-only still refuses an edit of %s after an upgrade", async (_, edited) => {
  const { path, read, repair } = await applyAsEarlierRelease();
  writeFileSync(path("config"), "edited\n");
  expect((await repair(edited)).review).toContain("has a configuration change");
  expect([read("config"), read("runs")]).toEqual(["edited\n", ""]);
});

test.each([
  ['its "sequential" argument', seed(), seed("sequential = false")],
  ['its "run_on" argument', file("a"), file("a", 'run_on = "h1"')],
])(
  "an edit of %s is named and refused, although it only changes an internal setting",
  async (name, old, edited) => {
    const { shown, repair } = await applyFirst(old);
    expect((await shown(edited)).replace(/\s+/g, " ")).toContain(`${name} changed in the configuration`);
    expect((await repair(edited)).review).toContain("has a configuration change");
  },
);

test("-drift-only does not apply the edit of an unselected step through the step that delivers its file", async () => {
  const { path, read, repair } = await applyFirst(file("config"));
  writeFileSync(path("config"), "edited\n");
  const line = 'step "line" {\nnotify = [handler.reload]\nline {\npath = "ROOT/config"\nline = "new"\n}\n}\n';
  const { review } = await repair(file("config") + line + reload(), { exclude: ["conn3x_line.c__line"] });
  expect([review, read("config")]).toEqual([
    expect.stringContaining("has a configuration change"),
    "edited\n",
  ]);
});

test("-drift-only does not purge the file of an unselected step that was removed", async () => {
  const directory = 'step "d" {\ndirectory {\npath = "ROOT/d"\npurge = true\n}\n}\n';
  const { path, repair } = await applyFirst(directory + file("a").replace("ROOT/", "ROOT/d/"));
  writeFileSync(path("d/stray"), "");
  const { review } = await repair(directory, { step: ["d"] });
  expect([review, existsSync(path("d/a"))]).toEqual([
    expect.stringContaining("has a configuration change"),
    true,
  ]);
});

test("-drift-only is not blocked by a true condition that is new, or by the settings of a disabled step", async () => {
  const { path, read, repair } = await applyFirst(file("config") + file("off", "when = false"));
  writeFileSync(path("config"), "edited\n");
  const { review } = await repair(
    file("config", "when = true") + file("off", "when = false", 'mode = "0600"'),
  );
  expect([review, read("config")]).toEqual([undefined, "good\n"]);
});

test.each([
  ["an edited", (path: string) => writeFileSync(path, "edited\n")],
  ["a deleted", rmSync],
])("-drift-only repairs %s file although a group has vanished, and keeps that group", async (_, damage) => {
  const circuit = (name: string, host: string, steps: string) =>
    `circuit "${name}" {\nhosts = { ${host} = local.all.${host} }\nssh {\ntransport = "local"\n}\n${steps}}\n`;
  const members = 'for_each = toset([for name, one in local.all : name if contains(one.groups, "web")])';
  const fleet = (group: string) =>
    `${circuit("web", "a", file("config"))}${circuit("pool", "b", file("member", members))}locals {
      all = { a = { address = "a", groups = ["${group}"] }, b = { address = "b", groups = ["pool"] } }
    }\n`;
  const { path, read, repair, plan } = await applyFirst(fleet("web"));
  damage(path("config"));
  expect((await repair(fleet("webs"))).plan.needsReview).toEqual(["b"]);
  expect([read("config"), read("member")]).toEqual(["good\n", "good\n"]);
  await expect(plan(fleet("webs"))).rejects.toThrow('Group "web" is not in the inventory');
});

test("default_mode, which an upgrade adds to the files of modules, is an edit only if it changes the mode", async () => {
  const { path, read, repair, shown } = await applyFirst(file("config", "", 'mode = "0644"'));
  const withDefault = (mode: string) =>
    file("config", "", `default_mode = "${mode}"\nprivate_group = "root"`);
  expect(await shown(withDefault("0644"))).not.toContain("configuration");
  writeFileSync(path("config"), "edited\n");
  expect((await repair(withDefault("0666"))).review).toContain("has a configuration change");
  expect([(await repair(withDefault("0644"))).review, read("config")]).toEqual([undefined, "good\n"]);
});
