/** Tests that neither an apply nor a removal destroys a change that a `drift` block tolerates (rules D1 and D2). */
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import type { Plan } from "../../src/engine/plan.ts";
import { createEmbeddedFixture, type EmbeddedFixture, type FixtureRunOptions } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  writeFileSync(getSource(), "ours");
  return () => embedded.remove();
});

const getPath = () => join(embedded.host.root, "f");
const getSource = () => join(embedded.directory, "source");
const read = () => (existsSync(getPath()) ? readFileSync(getPath(), "utf8") : undefined);
const edit = () => writeFileSync(getPath(), read()!.replace("ours", "theirs"));
const step = (kind: string, settings: string, drift: string, name = "f") =>
  `step "${name}" {\n${kind} {\npath = "${getPath()}"\n${settings.replace("SOURCE", getSource())}\n}\ndrift {\n${drift}\n}\n}\n`;
const listActions = ({ changes }: Plan) => changes.map(({ decision }) => decision.action);
const listKeepReasons = ({ changes }: Plan) => changes.map(({ decision }) => decision.keeps);

async function apply(steps: string, options?: FixtureRunOptions): Promise<Plan> {
  const { plan } = await embedded.apply(steps, options);
  const reported = embedded.events.flatMap((one) => (one.kind === "diagnostic" ? one.diagnostic : []));
  expect([...plan.diagnostics, ...reported].filter(({ severity }) => severity === "error")).toEqual([]);
  return plan;
}

const warn = 'mode = "warn"';

/** The kind, the setting to ignore, and the settings, in each form that gives a value. */
const forms = [
  ["file", "content", 'content = "ours"'],
  ["file", "content", 'content_base64 = base64encode("ours")'],
  ["file", "content", 'source = "SOURCE"'],
  ["file", "content", 'secret_content = "ours"'],
  ["block", "content", 'name = "b"\ncreate = true\ncontent = "ours"'],
  ["block", "content", 'name = "b"\ncreate = true\nsecret_content = "ours"'],
  ["line", "line", 'regexp = "^a="\ncreate = true\nline = "a=ours"'],
  ["line", "line", 'regexp = "^a="\ncreate = true\nsecret_line = "a=ours"'],
  ["ini", "value", 'key = "a"\ncreate = true\nvalue = "ours"'],
  ["ini", "value", 'key = "a"\ncreate = true\nvalues = ["ours"]'],
  ["ini", "value", 'key = "a"\ncreate = true\nsecret_value = "ours"'],
  ["json_value", "value", 'key = ["a"]\ncreate = true\nvalue = "ours"'],
  ["json_value", "value", 'key = ["a"]\ncreate = true\nsecret_value = "ours"'],
] as const;

describe.each(forms)("a %s step that ignores or holds its %s, with %j", (kind, setting, settings) => {
  const ignore = `ignore = ["${setting}"]`;

  test.each([ignore, warn])("is deleted under %s only if it has not changed", async (drift) => {
    await apply(step(kind, settings, drift));
    expect(listKeepReasons(await embedded.plan(""))).toEqual([undefined]);
    edit();
    expect(listKeepReasons(await apply(""))).toEqual(["modified"]);
    expect(read()).toContain("theirs");
  });

  test("keeps an ignored change, even if the configured value changes, until it is no longer ignored", async () => {
    await apply(step(kind, settings, ignore));
    edit();
    writeFileSync(getSource(), "new");
    const edited = settings.replace("ours", "new");
    expect(listActions(await apply(step(kind, edited, ignore)))).toEqual(["none"]);
    expect(read()).toContain("theirs");
    await apply(step(kind, edited, ""));
    expect(read()).toContain("new");
  });

  test("adopts an ignored value without writing it", async () => {
    await apply(step(kind, `${settings}\non_remove = "keep"`, ""));
    await apply("");
    edit();
    await apply(step(kind, settings, ignore));
    expect(listActions(await apply(step(kind, settings, ignore)))).toEqual(["none"]);
    expect(read()).toContain("theirs");
  });
});

const ignoreContent = 'ignore = ["content"]';

test.each(['source = "SOURCE"', 'secret_content = "ours"'])(
  "changes only the mode of an ignored file with %s, and reports no drift",
  async (settings) => {
    await apply(step("file", `${settings}\nmode = "0600"`, ignoreContent));
    edit();
    const steps = step("file", `${settings}\nmode = "0640"`, ignoreContent);
    expect(listActions(await apply(steps))).toEqual(["update"]);
    expect(listActions(await apply(steps))).toEqual(["none"]);
    expect(listKeepReasons(await apply(""))).toEqual(["modified"]);
    expect(read()).toBe("theirs");
  },
);

test.each([
  ['content = "ours"', 'source = "SOURCE"'],
  ['source = "SOURCE"', 'content = "ours"'],
])("keeps ignored content when %s becomes %s", async (before, after) => {
  await apply(step("file", before, ignoreContent));
  edit();
  await apply(step("file", after, ignoreContent));
  expect(listActions(await apply(step("file", after, ignoreContent)))).toEqual(["none"]);
  await apply("");
  expect(read()).toBe("theirs");
});

test("keeps a change that is made to a held file after the plan of its removal", async () => {
  await apply(step("file", 'content = "ours"', warn));
  await embedded.apply("", { between: edit });
  expect(read()).toBe("theirs");
});

test("reads a file before its removal even under the mode disabled", async () => {
  const steps = step("file", 'content = "ours"', 'mode = "disabled"');
  await apply(steps);
  await apply("");
  expect(read()).toBeUndefined();
  await apply(steps);
  edit();
  expect(listKeepReasons(await apply(""))).toEqual(["modified"]);
  expect(read()).toBe("theirs");
});

test("keeps a held change in a destroy, and when the step is disabled", async () => {
  const steps = step("file", 'content = "ours"', warn);
  await apply(steps);
  edit();
  expect(listKeepReasons(await embedded.plan(steps, { mode: "destroy" }))).toEqual(["modified"]);
  await apply(steps.replace("drift {", "when = false\ndrift {"));
  expect(read()).toBe("theirs");
});

test("deletes a held file if only its mode has changed, or if the step sets on_remove", async () => {
  await apply(step("file", 'content = "ours"\nmode = "0644"', warn));
  chmodSync(getPath(), 0o600);
  await apply("");
  expect(read()).toBeUndefined();
  await apply(step("file", 'content = "ours"\non_remove = "delete"', warn));
  edit();
  await apply("");
  expect(read()).toBeUndefined();
});

test("deletes a held file that only a later step has edited", async () => {
  await apply(step("file", 'content = "ours\\n"', warn) + step("line", 'line = "more"', "", "later"));
  await apply("");
  expect(read()).toBeUndefined();
});

test("restores a held file for -replace", async () => {
  const steps = step("file", 'content = "ours"', warn);
  await apply(steps);
  edit();
  expect(listKeepReasons(await apply(steps, { replace: ['conn3x_file.web__f["h1"]'] }))).toEqual([undefined]);
  expect(read()).toBe("ours");
});
