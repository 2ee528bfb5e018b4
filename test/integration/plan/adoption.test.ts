/** Tests that a plan shows which existing content is overwritten when an object is adopted. */

import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { withAdoptionWarnings } from "../../../provider/adapters/adoption-warnings.ts";
import { reasonData } from "../../../src/engine/json/action-names.ts";
import { copyIds } from "../../support/copy-ids.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const text = 'content = "a\\nb\\n"';
const copy = 'source = "ROOT/source"';
const file = (settings = text, more = "", name = "there") =>
  step("f", "file", [`path = "ROOT/${name}"`, settings], more);

function withFile(content: string | Buffer, mode = 0o644, circuit = createLocalCircuit()) {
  writeFileSync(circuit.path("there"), content);
  chmodSync(circuit.path("there"), mode);
  writeFileSync(circuit.path("source"), "new\n");
  return circuit;
}

test.each<[string, string | Buffer, number, string, readonly string[]]>([
  ["trailing whitespace (ansible/ansible#14674)", "a \t\nb\n", 0o644, text, ["- a␣␉", "+ a", "  b"]],
  ["Windows line endings (aristanetworks/ansible-cvp#266)", "a\r\nb\n", 0o644, text, ["- a␍", "+ a", "  b"]],
  [
    "a missing final newline (ansible/ansible#14094)",
    "a\nb",
    0o644,
    text,
    ["  a", "- b", "  \\ No newline at end of file", "+ b"],
  ],
  ["Latin-1 (ansible/ansible#21803)", Buffer.from("é\nb\n", "latin1"), 0o644, text, ["- �", "+ a", "  b"]],
  ["a copy (ansible/ansible-modules-core#3715)", "old\n", 0o644, copy, ["- old", "+ new"]],
  [
    "a copy that is not world-readable",
    "x\ny\n",
    0o640,
    copy,
    [
      "~ content (not shown because the file is not world-readable; see plan -show-private): 4 bytes, 2 lines -> 4 bytes, 1 line",
    ],
  ],
  [
    "a copy that becomes private",
    "x\n",
    0o644,
    `${copy}\nmode = "0600"`,
    [
      "~ mode 0644 -> 0600",
      "~ content (not shown because the file is not world-readable; see plan -show-private): 2 bytes, 1 line -> 4 bytes, 1 line",
    ],
  ],
  [
    "a copy that overwrites a binary file",
    Buffer.from([255, 0]),
    0o644,
    copy,
    ["~ content (not shown): 2 bytes -> 4 bytes, 1 line"],
  ],
  [
    "a copy of a sensitive source",
    "old\n",
    0o644,
    'source = sensitive("ROOT/source")',
    ["~ content (sensitive) changes; see -show-sensitive"],
  ],
  [
    "a file that only its owner can read",
    "x\ny\nz\n",
    0o600,
    text,
    [
      "- (6 bytes, 3 lines on the host, not shown because the file is not world-readable; see plan -show-private)",
      "+ a",
      "+ b",
    ],
  ],
  [
    "a file that only its owner and group can read",
    "x\ny\nz\n",
    0o640,
    text,
    [
      "- (6 bytes, 3 lines on the host, not shown because the file is not world-readable; see plan -show-private)",
      "+ a",
      "+ b",
    ],
  ],
  [
    "sensitive content",
    "a\n",
    0o644,
    'content = sensitive("a\\nb\\n")',
    ["~ content (sensitive) changes; see -show-sensitive"],
  ],
  [
    "sensitive content in a private file",
    "x\ny\nz\n",
    0o600,
    'content = sensitive("a\\nb\\n")',
    ["~ content (sensitive) changes; see -show-sensitive"],
  ],
  [
    "a write-only secret",
    "old\n",
    0o600,
    'secret_content = "new"',
    ["~ secret_content (sensitive) differs on the host"],
  ],
])("shows the changes to an adopted file: %s", async (_, content, mode, settings, lines) => {
  expect(await withFile(content, mode).shown(file(settings))).toContain(
    `already exists and will be adopted and updated\n${lines.map((line) => `      ${line}\n`).join("")}\nPlan: 1 of 1 host will change. 1 to adopt and update.`,
  );
});

test("shows the diff of a copied file in later plans without storing its content", async () => {
  const circuit = withFile("old\n");
  await circuit.apply(file(copy));
  writeFileSync(circuit.path("there"), "by hand\n");
  expect(await circuit.shown(file(copy))).toContain("will be reverted\n      - by hand\n      + new\n");
  await circuit.apply(file(copy));
  writeFileSync(circuit.path("source"), "newer\n");
  expect(await circuit.shown(file(copy))).toContain(
    "its source changed in the configuration\n      - new\n      + newer\n",
  );
  await circuit.apply(file(copy));
  expect(readFileSync(circuit.path("terraform.tfstate"), "utf8")).not.toMatch(/newer|by hand/);
});

test("shows an adoption when the step's `when` condition becomes true", async () => {
  const circuit = withFile("old\n");
  await circuit.apply(file(text, "when = false"));
  expect(await circuit.shown(file(text, "when = true"))).toContain(
    "will be adopted and updated\n      - old\n",
  );
});

test("shows an adoption when the path is changed to an existing file", async () => {
  const circuit = withFile("old\n");
  await circuit.apply(file(text, "", "first"));
  expect(await circuit.shown(file())).toContain(
    "the replacement adopts an object that already exists\n        - old\n",
  );
});

test.each([text, copy])("shows one diff and no adoption for a forced replacement: %s", async (settings) => {
  const circuit = withFile("old\n");
  const steps = (run: string) =>
    step("first", "command", [`run = "${run}"`]) +
    file(settings, "lifecycle {\nreplace_triggered_by = [step.first]\n}");
  await circuit.apply(steps("true"));
  writeFileSync(circuit.path("there"), "by hand\n");
  const shown = await circuit.shown(steps(":"));
  expect(shown).toContain("will be replaced");
  expect(shown).not.toContain("adopts");
  expect(shown.match(/- by hand/g)).toHaveLength(1);
});

test("shows an adoption when the new content is not known yet", async () => {
  const steps = step("say", "command", ['run = "echo a"']) + file("content = step.say.stdout");
  expect(await withFile("old\n").shown(steps)).toContain(
    "already exists and will be adopted and updated (differences not known in advance)",
  );
});

test.each([
  ["a\n", "1 command ran; 1 not needed."],
  ["old\n", "1 adopted and updated; 1 command ran."],
])("reports an update only if content that the plan did not know differs from %j", async (old, summary) => {
  const steps = step("say", "command", ['run = "echo a"']) + file("content = step.say.stdout");
  expect((await withFile(old).apply(steps)).text).toContain(`changed. ${summary}`);
});

test("reports an adoption in JSON and in the apply summary", async () => {
  const circuit = withFile("old\n");
  expect(reasonData((await circuit.plan(file())).changes[0]!)).toMatchObject({
    reason: "taken_over",
    found: "different",
  });
  expect((await circuit.apply(file())).text.replace(copyIds, "ID")).toBe(`
Copies of replaced content:
  h1  ID  ${circuit.path("there")}
To get one back, run "conn3x copies ID -out DIR".

Apply complete! 1 of 1 host changed. 1 adopted and updated.
`);
});

test.each([
  [`${text}\nmode = "0640"`, ["its content, mode."]],
  ['source = "ROOT/source"', ["its source."]],
  ['secret_content = "new"\nmode = "0644"', ["its secret_content."]],
  ['content = "old\\n"', []],
])(
  "warns about overwritten settings when the provider is used without the Conn3x CLI: %j",
  async (settings, warnings) => {
    const found = await withFile(
      "old\n",
      0o644,
      createLocalCircuit(["h1"], withAdoptionWarnings),
    ).diagnostics(file(settings));
    expect(found.map(({ detail }) => detail)).toEqual(
      warnings.map((words) => expect.stringContaining(`overwrites ${words}`)),
    );
  },
);

test("reports new steps that delete something as removals and updates", async () => {
  const circuit = withFile("a\n");
  mkdirSync(circuit.path("full/extra"), { recursive: true });
  const steps = [
    step("missing", "absent", ['path = "ROOT/missing"']),
    step("path", "absent", ['path = "ROOT/source"']),
    step("entry", "line", ['path = "ROOT/there"', 'line = "a"', 'state = "absent"']),
    step("purge", "directory", ['path = "ROOT/full"', "purge = true"]),
  ].join("");
  const shown = await circuit.shown(steps);
  expect(shown).toMatch(/^ {4}missing .* it is already absent, so only the state will be updated$/m);
  expect(shown).toMatch(/^ {2}- path .* will be removed$/m);
  expect(shown).toMatch(/^ {2}- entry .* will be removed$/m);
  expect(shown).toMatch(/^ {2}~ purge .* already exists and will be updated\n[\s\S]*- .*extra/m);
  expect((await circuit.apply(steps)).text).toContain("1 updated, 2 removed, 1 updated in the state only.");
});

test("reports the removal of a line that an earlier step adds", async () => {
  const circuit = withFile("a\n");
  const steps =
    step("run", "command", ['run = "echo b >>ROOT/there"']) +
    step("entry", "line", ['path = "ROOT/there"', 'line = "b"', 'state = "absent"']);
  expect(await circuit.shown(steps)).toMatch(/^ {2}- entry .* will be removed only if an earlier step/m);
  expect((await circuit.apply(steps)).text).toContain("changed. 1 removed; 1 command ran.");
});

test("does not count a removal that turns out to be unnecessary", async () => {
  const steps = step("run", "command", ['run = "true"']) + step("path", "absent", ['path = "ROOT/missing"']);
  expect((await createLocalCircuit().apply(steps)).text).toContain("changed. 1 command ran; 1 not needed.");
});

test.each([
  [2, 1, "a handler", true],
  [1, 1, "a handler", false],
  [2, 1, "nothing", false],
])(
  "a first plan with %i equal and %i different files that runs %s suggests -adopt: %s",
  async (equal, different, runs, suggests) => {
    const circuit = createLocalCircuit();
    const notify = runs === "nothing" ? "" : "notify = [handler.restart]";
    const files = Array.from({ length: equal + different }, (_, index) => {
      writeFileSync(circuit.path(`f${index}`), index < equal ? "a" : "b");
      return step(`f${index}`, "file", [`path = "ROOT/f${index}"`, 'content = "a"'], notify);
    });
    const handler = runs === "nothing" ? "" : 'handler "restart" {\ncommand { run = "true" }\n}\n';
    expect((await circuit.shown(files.join("") + handler)).includes("-adopt")).toBe(suggests);
  },
);
