/** Tests the consequences of a hold (rule D1) with the embedded engine. `suites/check-hold.ts` has the rule itself. */
import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import pc from "picocolors";
import { beforeEach, expect, test } from "vitest";
import { renderPlan } from "../../src/cli/render/plan.ts";
import type { Plan } from "../../src/engine/plan.ts";
import { createEmbeddedFixture, type EmbeddedFixture, type FixtureRunOptions } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  return () => embedded.remove();
});

const path = (name: string) => join(embedded.host.root, name);
const read = (name: string) => readFileSync(path(name), "utf8");
const hold = (mode: string) => `drift {\nmode = "${mode}"\n}`;
const warn = hold("warn");
const step = (name: string, kind: string, settings: string, more = "") =>
  `step "${name}" {\n${kind} {\npath = "${path(name.replace("_", "/"))}"\n${settings}\n}\nnotify = [handler.note]\n${more}\n}\n`;
const file = (more = "", content = "ours") => step("f", "file", `content = "${content}"`, more);
const noteHandler = () => `handler "note" {\ncommand {\nrun = "printf x >>'${path("notes")}'"\n}\n}`;
const listCodes = ({ diagnostics }: Plan) => diagnostics.map(({ code }) => code);
const listChanges = ({ changes }: Plan) =>
  changes.flatMap(({ member, decision: { action } }) => (action === "none" ? [] : `${action} ${member}`));

async function apply(steps: string, options?: FixtureRunOptions): Promise<Plan> {
  const { plan } = await embedded.apply(steps + noteHandler(), options);
  const errors = embedded.events.filter(
    (one) => one.kind === "diagnostic" && one.diagnostic.severity === "error",
  );
  expect(errors).toEqual([]);
  return plan;
}

test("keeps a deletion that precedes the hold, even through a refresh, until the hold ends", async () => {
  await apply(file());
  rmSync(path("f"));
  const refreshed = await apply(file(warn), { mode: "refresh-only" });
  expect(refreshed.changes[0]!.decision.reasons).toEqual([{ kind: "gone" }]);
  expect(listCodes(await apply(file(warn)))).toEqual(["object-missing-on-host"]);
  const again = await apply(file(warn));
  expect([listChanges(again), existsSync(path("f")), read("notes")]).toEqual([[], false, "x"]);
  const text = renderPlan(again, {
    colors: pc.createColors(false),
    width: 200,
    format: "circuits",
    expand: false,
  });
  expect(text).toContain("The hosts differ from the configuration");
  expect(listChanges(await apply(file()))).toEqual(["create f", "replace note"]);
  expect([read("f"), read("notes")]).toEqual(["ours", "xx"]);
});

test("keeps a deletion that an earlier apply has found but not repaired", async () => {
  const check = (run: string) => `step "check" {\ncommand {\nrun = "${run}"\n}\n}\n`;
  await apply(file());
  rmSync(path("f"));
  // A failure leaves the creation out, as a freeze does.
  await embedded.apply(check("false") + file() + noteHandler());
  expect(listCodes(await apply(file(warn)))).toContain("object-missing-on-host");
  expect([existsSync(path("f")), read("notes")]).toEqual([false, "x"]);
  await apply(file());
  expect([read("f"), read("notes")]).toEqual(["ours", "xx"]);
});

test("keeps a change that precedes the mode disabled, and repairs it when that mode ends", async () => {
  await apply(file());
  writeFileSync(path("f"), "theirs");
  expect(listCodes(await apply(file(hold("disabled"))))).toEqual([]);
  expect([read("f"), read("notes")]).toEqual(["theirs", "x"]);
  await apply(file());
  expect([read("f"), read("notes")]).toEqual(["ours", "xx"]);
});

test("creates a held, missing object for an edit and for -replace", async () => {
  await apply(file(warn));
  rmSync(path("f"));
  const edited = await apply(file(warn, "new"));
  expect([listCodes(edited), listChanges(edited)]).toEqual([
    ["held-change-overwritten"],
    ["create f", "replace note"],
  ]);
  rmSync(path("f"));
  await apply(file(warn, "new"), { replace: ['conn3x_file.web__f["h1"]'] });
  expect([read("f"), read("notes")]).toEqual(["new", "xxx"]);
});

test("keeps the hold of a moved step, and only forgets a removed one", async () => {
  await apply(file(warn));
  rmSync(path("f"));
  const moved = `moved {\nfrom = step.f\nto = step.g\n}\n${file(warn).replace('step "f"', 'step "g"')}`;
  expect(listCodes(await apply(moved))).toEqual(["object-missing-on-host"]);
  expect(existsSync(path("f"))).toBe(false);
  await embedded.apply("");
  expect([existsSync(path("f")), readFileSync(embedded.statePath, "utf8").includes("conn3x_file")]).toEqual([
    false,
    false,
  ]);
});

test("skips the steps that need a held, missing directory, and applies the others", async () => {
  const steps = (more: string) =>
    step("d", "directory", 'mode = "0700"', more) + step("d_old", "file", 'content = ""');
  const added = step("d_new", "file", 'content = ""');
  const other = `step "other" {\nfile {\npath = "${path("other")}"\ncontent = ""\n}\n}\n`;
  await apply(steps(""));
  rmSync(path("d"), { recursive: true });
  const held = await apply(steps(warn) + added + other);
  expect(listCodes(held).sort()).toEqual([
    "needs-held-object",
    "needs-held-object",
    "object-missing-on-host",
  ]);
  expect([existsSync(path("d")), existsSync(path("other")), read("notes")]).toEqual([false, true, "x"]);
  expect(listChanges(await apply(steps(warn) + added + other))).toEqual([]);
  await apply(steps("") + added + other);
  expect([statSync(path("d")).mode & 0o777, read("d/old"), read("d/new"), read("notes")]).toEqual([
    0o700,
    "",
    "",
    "xx",
  ]);
});

test("keeps held drift if a setting that was unknown in the plan turns out to be unchanged", async () => {
  const steps = (run: string) =>
    `step "c" {\ncommand {\nrun = "${run}; printf ours"\n}\n}\n${step("f", "file", 'content = step.c.stdout\nmode = "0644"', warn)}`;
  await apply(steps("true"));
  writeFileSync(path("f"), "theirs");
  chmodSync(path("f"), 0o600);
  await apply(steps(":"));
  expect([read("f"), statSync(path("f")).mode & 0o777]).toEqual(["theirs", 0o600]);
});
