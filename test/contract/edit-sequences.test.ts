/** Tests the plans of several edits of one file. */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Plan } from "../../src/engine/plan.ts";
import { listFileDiffs } from "../../src/revision/plan-decision.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
const conf = () => join(embedded.host.root, "conf");
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const step = (name: string, kind: string, ...settings: string[]) =>
  `step "${name}" {\n${kind} {\npath = "${conf()}"\n${settings.join("\n")}\n}\n}\n`;
const yaml = (name: string, key: string, ...more: string[]) =>
  step(name, "yaml_value", `key = ${JSON.stringify(key.split("."))}`, "value = 1", "create = true", ...more);

/** Returns the changed lines of each step, with the prefixes of a unified diff. */
const listChangedLines = ({ changes }: Plan) =>
  changes.map(({ decision }) =>
    listFileDiffs(decision)
      .flatMap(({ hunks }) => hunks)
      .flatMap(({ removed, added }) => [
        ...removed.map((text) => `-${text}`),
        ...added.map((text) => `+${text}`),
      ]),
  );

test("shows a mapping with the step that creates it and with the step that removes its last key", async () => {
  const { plan } = await embedded.apply(yaml("one", "a.b") + yaml("two", "a.c"));
  expect(listChangedLines(plan)).toEqual([["+a:", "+  b: 1"], ["+  c: 1"]]);
  expect(listChangedLines(await embedded.plan(""))).toEqual([["-  c: 1"], ["-a:", "-  b: 1"]]);
});

test("shows the key that a replacement writes after its old key is removed", async () => {
  await embedded.apply(yaml("one", "a.b"));
  const plan = await embedded.plan(yaml("one", "a.c"));
  expect(listChangedLines(plan)).toEqual([["-a:", "-  b: 1", "+a:", "+  c: 1"]]);
});

test("hides every diff of a file that an earlier edit creates with a private mode", async () => {
  const plan = await embedded.plan(yaml("one", "a", 'create_mode = "0600"') + yaml("two", "b"));
  expect(plan.changes.map(({ decision }) => decision.fileDiffs?.[0]?.hidden)).toEqual(["private", "private"]);
});

test("rejects a key that moves below the scalar value of another step", async () => {
  await embedded.apply(yaml("one", "a") + yaml("two", "b"));
  await expect(embedded.plan(yaml("one", "a") + yaml("two", "a.b") + yaml("three", "c"))).rejects.toThrow(
    "edit the same part",
  );
});

test("hides the diff of a world-readable file in a directory that only its owner can enter", async () => {
  writeFileSync(conf(), "a: secret\n", { mode: 0o644 });
  chmodSync(embedded.host.root, 0o700);
  const [change] = (await embedded.plan(yaml("one", "a"))).changes;
  expect(change!.decision.fileDiffs).toMatchObject([{ hidden: "private", hunks: [] }]);
});

const line = (name: string, text: string) => step(name, "line", `line = "${text}"`);

test("removes the previous line of a step whose new line is already in the file", async () => {
  writeFileSync(conf(), "");
  await embedded.apply(line("a", "one") + line("b", "two"));
  await embedded.apply(line("a", "two") + line("b", "two"));
  expect(readFileSync(conf(), "utf8")).toBe("two\n");
});

test("keeps the origin of each line if two steps exchange their lines", async () => {
  writeFileSync(conf(), "theirs\n");
  await embedded.apply(line("a", "ours") + line("b", "theirs"));
  await embedded.apply(line("a", "theirs") + line("b", "ours"));
  await embedded.apply("");
  expect(readFileSync(conf(), "utf8")).toBe("theirs\n");
});

const file = (...settings: string[]) => step("whole", "file", 'content = "a\\n"', ...settings);
const creatingLine = () => step("edit", "line", 'line = "b"', "create = true");
const forgetFile = "removed {\nfrom = conn3x_file.web__whole\nlifecycle {\ndestroy = false\n}\n}";

test.for([
  { origin: "created", action: "replace" },
  { origin: "adopted", action: "none" },
  { origin: "kept", action: "none" },
  { origin: "forgotten", action: "none" },
])(
  "replaces an edit only if its file is deleted with the delivering step: $origin",
  async ({ origin, action }) => {
    if (origin === "adopted") writeFileSync(conf(), "a\n");
    await embedded.apply(file(origin === "kept" ? 'on_remove = "keep"' : "") + creatingLine());
    const { changes } = await embedded.plan(creatingLine(), {
      before: origin === "forgotten" ? forgetFile : "",
    });
    expect(changes.find(({ member }) => member === "edit")!.decision.action).toBe(action);
  },
);

test.for(["file", "tree"])("rejects the removal of a %s whose file an edit cannot create", async (kind) => {
  const [source, root] = [join(embedded.directory, "source"), join(embedded.host.root, "app")];
  mkdirSync(source);
  writeFileSync(join(source, "conf"), "a\n");
  const settings =
    kind === "file" ? `path = "${root}/conf"\ncontent = "a"` : `path = "${root}"\nsource = "${source}"`;
  const edit = (name: string, create: boolean) =>
    `step "${name}" {\nline {\npath = "${root}/conf"\nline = "${name}"\ncreate = ${create}\n}\n}\n`;
  const edits = edit("one", false) + edit("two", true);
  await embedded.apply(`step "whole" {\n${kind} {\n${settings}\n}\n}\n${edits}`);
  await expect(embedded.plan(edits)).rejects.toThrow("the plan deletes that path");
  await embedded.plan(edit("one", true) + edit("two", false));
});

test.for([
  { content: "b\n", lines: [] },
  { content: "", lines: ["-b", "+b"] },
])("shows that -replace removes a line only if the step has added it: $lines", async ({ content, lines }) => {
  writeFileSync(conf(), content);
  const { plan } = await embedded.apply(line("a", "b"));
  const replacement = await embedded.plan(line("a", "b"), {
    replace: [plan.changes[0]!.address],
  });
  expect(replacement.changes[0]!.decision.action).toBe("replace");
  expect(listChangedLines(replacement)).toEqual([lines]);
});

test("shows no change of an ignored value that a step adopts", async () => {
  writeFileSync(conf(), "a: 0\n");
  const ignoring = yaml("one", "a").replace(/}\n$/, 'drift {\nignore = ["value"]\n}\n}\n');
  const { plan } = await embedded.apply(ignoring + yaml("two", "b"));
  expect(listChangedLines(plan)).toEqual([[], ["+b: 1"]]);
  expect(readFileSync(conf(), "utf8")).toBe("a: 0\nb: 1\n");
});
