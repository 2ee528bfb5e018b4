/** Objects that pass from one step to another in the embedded engine, and the data loss that its plans report. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { reasonData } from "../../src/engine/json/action-names.ts";
import { isIdle } from "../../src/revision/forecast.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  symlinkSync(".", at("link"));
});
afterEach(() => embedded.remove());

const at = (name: string) => join(embedded.host.root, name);
const step = (name: string, kind: string, settings: string, meta = "") =>
  `step "${name}" {\n${meta}\n${kind} {\n${settings}\n}\n}\n`;
const directory = (name: string, meta = "", path = "d") =>
  step(name, "directory", `path = "${at(path)}"\non_remove = "delete"`, meta);
const file = (name: string, path: string) => step(name, "file", `path = "${at(path)}"\ncontent = "text"`);
/** A condition that is only known after apply. */
const late = (value: boolean) => `when = step.probe.revision ${value ? "!=" : "=="} "never"`;
const probe = step("probe", "command", 'run = "true"');

async function apply(circuit: string): Promise<string> {
  const { failed, plan } = await embedded.apply(circuit);
  expect(failed).toEqual([]);
  return JSON.stringify(plan.changes.map(reasonData));
}

test.each<[string, () => readonly [before: string, after: string]]>([
  [
    "when moves to a later step",
    () => [directory("a") + directory("b", "when = false"), directory("a", "when = false") + directory("b")],
  ],
  [
    "when moves to an earlier step",
    () => [directory("a", "when = false") + directory("b"), directory("a") + directory("b", "when = false")],
  ],
  [
    "when turns false beside an unchanged step",
    () => [directory("a") + directory("b"), directory("a") + directory("b", "when = false")],
  ],
  [
    "both conditions are only known after apply",
    () => [directory("a"), probe + directory("a", late(false)) + directory("b", late(true))],
  ],
  [
    "a for_each key changes",
    () => [directory("a", 'for_each = toset(["x"])'), directory("a", 'for_each = toset(["y"])')],
  ],
  [
    "a replacement leaves its path to another step",
    () => [directory("a"), directory("a", "", "other") + directory("b")],
  ],
  ["a replacement only changes the spelling", () => [directory("a"), directory("a", "", "link/d")]],
  ["another step manages a file in it", () => [directory("a") + file("b", "d/f"), file("b", "d/f")]],
  ["another step manages a directory in it", () => [directory("a"), directory("b", "", "d/inner")]],
])("keeps a directory's data if %s", async (_, circuits) => {
  const [before, after] = circuits();
  await apply(before);
  writeFileSync(at("d/data"), "");
  expect(await apply(after)).not.toContain("data_loss");
  expect(existsSync(at("d/data"))).toBe(true);
});

test.each<[string, () => string, string]>([
  ["only a disabled step names it", () => directory("b", "when = false"), ""],
  ["another step manages a path with the same prefix", () => directory("c", "", "d2"), ""],
  [
    "when is only known after apply",
    () => probe + directory("a", late(false)),
    " if when turns out to be false",
  ],
  ["an absent step removes it", () => step("c", "absent", `path = "${at("d")}"\nrecurse = true`), ""],
])("deletes a directory and reports the data loss if %s", async (title, circuit, condition) => {
  if (title.includes("absent")) mkdirSync(at("d"));
  else await apply(directory("a") + (title.includes("disabled") ? directory("b") : ""));
  writeFileSync(at("d/data"), "");
  expect(await apply(circuit())).toContain(`"data_loss":"all data in the directory is deleted${condition}"`);
  expect(existsSync(at("d"))).toBe(false);
});

test("keeps a directory's data if a partial run does not select the step that declares it", async () => {
  await apply(directory("a"));
  writeFileSync(at("d/data"), "");
  const circuit = directory("a", "when = false") + directory("b");
  expect((await embedded.apply(circuit, { selection: { step: ["a"] } })).failed).toEqual([]);
  expect(existsSync(at("d/data"))).toBe(true);
});

test("keeps a directory's data if a partial run does not select the step of a file in it", async () => {
  await apply(directory("a") + file("b", "d/f"));
  writeFileSync(at("d/data"), "");
  const circuit = directory("a", "when = false") + file("b", "d/f");
  expect((await embedded.apply(circuit, { selection: { step: ["a"] } })).failed).toEqual([]);
  expect(existsSync(at("d/data"))).toBe(true);
});

describe.each(["tree", "archive"])("a file that passes from a %s to another step", (kind) => {
  /** Returns the delivering step, after replacing the files of its source. */
  function deliver(names: readonly string[], meta = "", settings = ""): string {
    const source = join(embedded.directory, "source");
    rmSync(source, { recursive: true, force: true });
    mkdirSync(source);
    for (const name of names) writeFileSync(join(source, name), "text");
    execFileSync("tar", ["-cf", `${source}.tar`, "-C", source, ...names]);
    const from = kind === "tree" ? source : `${source}.tar`;
    return step("a", kind, `path = "${at("d")}"\nsource = "${from}"\n${settings}`, meta);
  }

  test.each<[string, string, () => string, string[]?]>([
    ["the step is removed", "", () => file("b", "link/d/kept")],
    ["the step is removed with its modified files", 'on_remove = "delete"', () => file("b", "d/kept")],
    ["the source no longer has it", "", () => file("b", "d/kept") + deliver(["new"])],
    [
      "the other step is not selected",
      "",
      () => deliver(["kept", "old"], "when = false") + file("b", "d/kept"),
      ["a"],
    ],
  ])("stays if %s", async (_, settings, circuit, selected) => {
    await apply(deliver(["kept", "old"], "", settings));
    const { failed } = await embedded.apply(circuit(), selected && { selection: { step: selected } });
    expect(failed).toEqual([]);
    expect([existsSync(at("d/kept")), existsSync(at("d/old"))]).toEqual([true, false]);
  });
});

test.each([
  ["stat", () => `path = "${at("flag")}"`, "step.read.exists", ""],
  ["query", () => `run = "cat ${at("flag")} || :"`, 'step.read.stdout != ""', ""],
  ["stat", () => `path = "${at("flag")}"`, "step.read.exists", " if when turns out to be false"],
])(
  "reports the data loss if a condition on a %s turns false (%#)",
  async (kind, settings, when, condition) => {
    const circuit = step("read", kind, settings()) + directory("a", `when = ${when}`);
    writeFileSync(at("flag"), "set");
    await apply(circuit);
    writeFileSync(at("d/data"), "");
    const removal = step("remove", "command", `run = "rm ${at("flag")}"`);
    if (condition === "") rmSync(at("flag"));
    expect(await apply((condition && removal) + circuit)).toContain(
      `"data_loss":"all data in the directory is deleted${condition}"`,
    );
    expect(existsSync(at("d"))).toBe(false);
  },
);

test("keeps a directory's data if only one of two steps is destroyed", async () => {
  const circuit = directory("a") + directory("b");
  await apply(circuit);
  writeFileSync(at("d/data"), "");
  const { kept } = await embedded.apply(circuit, { mode: "destroy", selection: { step: ["b"] } });
  expect([kept, existsSync(at("d/data"))]).toEqual([1, true]);
});

test("keeps a file that passes to a step of another kind", async () => {
  mkdirSync(at("parts"));
  writeFileSync(at("parts/one"), "text\n");
  await apply(step("a", "file", `path = "${at("f")}"\ncontent = "text\\n"`));
  const { birthtimeNs } = statSync(at("f"), { bigint: true });
  await apply(step("b", "fragments", `path = "${at("f")}"\ndirectory = "${at("parts")}"`));
  expect(statSync(at("f"), { bigint: true }).birthtimeNs).toBe(birthtimeNs);
});

test.each<[string, () => string, () => string]>([
  ["a new step", () => "", () => directory("a")],
  ["a step whose when turns true", () => directory("a", "when = false"), () => directory("a")],
  ["a step in a batch", () => "", () => directory("x", "", "x") + directory("a") + directory("y", "", "y")],
])("%s fails if the directory that it was to adopt is missing", async (_, before, after) => {
  await apply(before());
  mkdirSync(at("d"));
  const { failed } = await embedded.apply(after(), { between: () => rmSync(at("d"), { recursive: true }) });
  expect(failed).toMatchObject([{ reason: "Missing object to adopt" }]);
  expect(existsSync(at("d"))).toBe(false);
  // Applying again, as the error advises, creates the directory.
  await apply(after());
  expect(existsSync(at("d"))).toBe(true);
});

test("writes an adopted line again if the same run removed it for a step with another id", async () => {
  writeFileSync(at("f"), "");
  await apply(step("a", "line", `path = "${at("f")}"\nline = "port 1"`));
  await apply(step("b", "line", `path = "${at("f")}"\nline = "port 1"\nregexp = "^port"`));
  expect(readFileSync(at("f"), "utf8")).toBe("port 1\n");
});

test.each([
  ["line", 'line = "a = 1"'],
  ["ini", 'section = "s"\nkey = "a"\nvalue = "1"'],
])("a file step replaces a %s step that has created the file", async (kind, settings) => {
  await apply(step("a", kind, `path = "${at("f")}"\n${settings}\ncreate = true`));
  await apply(file("b", "f"));
  expect(readFileSync(at("f"), "utf8")).toBe("text");
  await apply("");
  expect(existsSync(at("f"))).toBe(false);
});

test.each([
  ["line", 'regexp = "^k="\nstate = "absent"', ""],
  ["replace", 'regexp = "k=1"\nreplacement = "k=2"', "k=2\n"],
])("repeats a later %s step after replace has written its text again", async (kind, settings, content) => {
  const circuit =
    step("a", "replace", `path = "${at("f")}"\nregexp = "old"\nreplacement = "k=1"`) +
    step("b", kind, `path = "${at("f")}"\n${settings}`) +
    step("c", "replace", `path = "${at("f")}"\nregexp = "unrelated"\nreplacement = ""`);
  writeFileSync(at("f"), "old\n");
  await apply(circuit);
  writeFileSync(at("f"), "old\n");
  const { plan } = await embedded.apply(circuit);
  expect(readFileSync(at("f"), "utf8")).toBe(content);
  expect(plan.changes.map(({ decision }) => decision.reasons[0]?.kind)).toEqual([
    "drift",
    "invalidated",
    undefined,
  ]);
});

test.each([
  ["file", "parent", 'content = "text"'],
  ["file", "link/parent", 'content = "text"'],
  ["link", "parent", 'target = "text"'],
])("creates a %s at %s after it created that path as a parent", async (kind, path, settings) => {
  await apply(file("a", `${path}/f`));
  await apply(step("b", kind, `path = "${at(path)}"\n${settings}`));
  expect(lstatSync(at("parent")).isDirectory()).toBe(false);
});

test("plans no work and no handler if two steps exchange their lines", async () => {
  const line = (name: string, text: string) =>
    step(name, "line", `path = "${at("f")}"\ncreate = true\nline = "${text}"`, "notify = [handler.log]");
  const handler = `handler "log" {\ncommand {\nrun = "echo ran >>${at("log")}"\n}\n}`;
  await apply(line("a", "one") + line("b", "two") + handler);
  const { plan } = await embedded.apply(line("a", "two") + line("b", "one") + handler);
  expect(plan.changes.map(({ decision }) => isIdle(decision))).toEqual([true, true, true]);
  expect(readFileSync(at("f"), "utf8")).toBe("one\ntwo\n");
  expect(readFileSync(at("log"), "utf8")).toBe("ran\n");
});

const edit = (kind: string, settings: string) => step("a", kind, `path = "${at("f")}"\n${settings}`);
const readEdited = () => readFileSync(at("f"), "utf8");

describe.each([
  ["line", 'line = "k=1"', "", "k=1\n"],
  ["block", 'name = "b"', 'content = "k=1"', "# BEGIN conn3x b\nk=1\n# END conn3x b\n"],
  ["ini", 'section = "s"\nkey = "k"', 'value = "1"', "[s]\nk = 1\n"],
])("an update of a %s step", (kind, location, value, entry) => {
  const absent = () => edit(kind, `${location}\nstate = "absent"`);
  const present = (more = "") => edit(kind, `${location}\n${value}\n${more}`);

  test("owns the entry that it creates after the step was absent", async () => {
    writeFileSync(at("f"), "# other\n");
    await apply(absent());
    await apply(present());
    expect(readEdited()).toMatch(/k ?= ?1/);
    await apply("");
    expect(readEdited()).toBe("# other\n");
  });

  test("owns the file that it creates after the step was absent", async () => {
    await apply(absent());
    await apply(present("create = true"));
    await apply("");
    expect(existsSync(at("f"))).toBe(false);
  });

  test("adopts an entry that was added manually while the step was absent", async () => {
    writeFileSync(at("f"), "");
    await apply(present());
    await apply(absent());
    writeFileSync(at("f"), entry);
    await apply(present());
    await apply("");
    expect(readEdited()).toBe(entry);
  });
});

const assignment = (name: string) => `regexp = "^${name}="\nline = "${name}=1"`;

test.each([
  ["a created line to a new one", "", assignment("x"), assignment("y"), "y=1\n", ""],
  ["an adopted line to a new one", "x=0\n", assignment("x"), assignment("y"), "x=1\ny=1\n", "x=1\n"],
  ["a created line to an existing one", "y=0\n", assignment("x"), assignment("y"), "y=1\n", "y=1\n"],
  ["a created line to an absent one", "y=0\n", assignment("x"), 'regexp = "^y="\nstate = "absent"', "", ""],
  ["a created line to a wider pattern", "", assignment("x"), 'regexp = "^x"\nline = "x=2"', "x=2\n", ""],
  [
    "an adopted line to a wider pattern",
    "x=0\n",
    assignment("x"),
    'regexp = "^x"\nline = "x=2"',
    "x=2\n",
    "x=2\n",
  ],
  ["a created text to a new one", "", 'line = "x"', 'line = "y"', "y\n", ""],
  ["a created text to an existing one", "y\n", 'line = "x"', 'line = "y"', "y\n", "y\n"],
  ["an adopted text to a new one", "x\n", 'line = "x"', 'line = "y"', "y\n", "y\n"],
])("removes only its own lines after a change from %s", async (_, initial, first, second, changed, left) => {
  writeFileSync(at("f"), initial);
  await apply(edit("line", first));
  await apply(edit("line", second));
  expect(readEdited()).toBe(changed);
  await apply("");
  expect(readEdited()).toBe(left);
});

describe("a new step with an ignored setting", () => {
  const ignore = (setting: string) => `drift {\nignore = ["${setting}"]\n}`;
  const restricted = () => step("b", "directory", `path = "${at("d")}"\nmode = "0700"`, ignore("mode"));

  test.each([
    ["the same apply", 0o700],
    ["an earlier apply", 0o755],
  ])("has the planned mode if %s creates its directory as a parent", async (moment, mode) => {
    if (moment === "an earlier apply") await embedded.apply(file("a", "d/f"));
    expect((await embedded.apply(file("a", "d/f") + restricted())).failed).toEqual([]);
    expect(statSync(at("d")).mode & 0o777).toBe(mode);
  });

  test("does not announce the removal of a link that it adopts", async () => {
    const link = (meta = "") => step("a", "link", `path = "${at("link")}"\ntarget = "other"`, meta);
    expect((await embedded.plan(link())).changes[0]!.decision.besides).toHaveLength(1);
    expect((await embedded.plan(link(ignore("target")))).changes[0]!.decision.besides).toBeUndefined();
  });
});

test.each([
  ["overwrites a file", ["d/old"], ["old"]],
  ["fills an existing directory", [], []],
])("removes only the entries that a tree has added if it %s", async (_, existing, left) => {
  const source = join(embedded.directory, "source");
  mkdirSync(join(source, "sub"), { recursive: true });
  mkdirSync(at("d"));
  for (const name of existing) writeFileSync(at(name), "theirs");
  for (const names of [["old", "new", "sub/new"], ["later"]]) {
    for (const name of names) writeFileSync(join(source, name), "ours");
    await apply(step("a", "tree", `path = "${at("d")}"\nsource = "${source}"`));
  }
  await apply("");
  expect(readdirSync(at("d"))).toEqual(left);
});
