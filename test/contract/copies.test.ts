/** Tests which files a host copies before a step overwrites or deletes them, and the limits of the store. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { createEmbeddedFixture } from "./embedded-fixture.ts";

const step = (kind: string, settings: object, name = "a") =>
  `step "${name}" {\n${kind} {\n${Object.entries(settings)
    .map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
    .join("\n")}\n}\n}\n`;

async function setUp() {
  const fixture = await createEmbeddedFixture();
  onTestFinished(fixture.remove);
  const { root } = fixture.host;
  const store = `${root}/conn3x-copies`;
  const list = () =>
    fs.globSync(`${store}/*.info`).map((info) => ({
      ...Object.fromEntries(
        fs
          .readFileSync(info, "utf8")
          .trimEnd()
          .split("\n")
          .map((line) => line.split(": ")),
      ),
      file: info.slice(0, -".info".length),
      content: fs.readFileSync(info.slice(0, -".info".length), "utf8"),
    }));
  const attempt = (circuit: string, settings = "") =>
    fixture.apply(circuit, { before: settings && `provider "conn3x" {\n${settings}\n}\n` });
  return {
    ...fixture,
    root,
    store,
    path: `${root}/app.conf`,
    list,
    contents: () =>
      list()
        .map(({ content }) => content)
        .sort(),
    attempt,
    async apply(circuit: string, settings = "") {
      const { diagnostics } = await attempt(circuit, settings);
      expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
      return diagnostics;
    },
  };
}

describe("a whole file", () => {
  test("is copied for an adoption, a repair and a removal, but not for an edit of the step", async () => {
    const { path, store, apply, list, contents } = await setUp();
    fs.writeFileSync(path, "by hand\n", { mode: 0o600 });
    await apply(step("file", { path, content: "one\n" }));
    const owner = `${process.getuid!()}:${process.getgid!()}`;
    expect(list()).toMatchObject([
      { reason: "adoption", size: "8", mode: "600", owner, private: "yes", step: "web/a", path },
    ]);
    expect([store, list()[0]!.file].map((one) => fs.statSync(one).mode & 0o777)).toEqual([0o700, 0o600]);
    await apply(step("file", { path, content: "two\n", mode: "0640" }));
    expect(contents()).toEqual(["by hand\n"]);
    fs.writeFileSync(path, "drift\n");
    await apply(step("file", { path, content: "two\n" }));
    expect(contents()).toEqual(["by hand\n", "drift\n"]);
  });

  test.each([
    ["edited", {}, ["edited\n"]],
    ["unchanged", {}, []],
    ["edited", { on_remove: "delete" }, []],
  ])("is removed when %s with %j", async (state, settings, expected) => {
    const { root, apply, contents } = await setUp();
    const path = `${root}/new/app.conf`;
    await apply(step("file", { path, content: "one\n", ...settings }));
    if (state === "edited") fs.writeFileSync(path, "edited\n");
    await apply("");
    expect(fs.existsSync(path)).toBe(false);
    expect(contents()).toEqual(expected);
  });

  test("is not copied for new metadata, for an absent step or with keep_copies = false", async () => {
    const { root, path, store, apply } = await setUp();
    for (const name of ["app.conf", "gone", "off"]) fs.writeFileSync(`${root}/${name}`, "one\n");
    await apply(
      step("file", { path, content: "one\n", mode: "0600" }) + step("absent", { path: `${root}/gone` }, "b"),
    );
    await apply(step("file", { path: `${root}/off`, content: "two\n" }, "c"), "keep_copies = false");
    expect(fs.existsSync(store)).toBe(false);
  });

  test("with a secret is copied only when it is adopted", async () => {
    const { path, apply, list } = await setUp();
    fs.writeFileSync(path, "first\n");
    await apply(step("file", { path, secret_content: "password-one" }));
    await apply(step("file", { path, secret_content: "password-two" }));
    fs.appendFileSync(path, "drift");
    await apply(step("file", { path, secret_content: "password-two" }));
    expect(list()).toMatchObject([{ content: "first\n", private: "yes" }]);
  });

  test("is copied when a link replaces it", async () => {
    const { path, apply, contents } = await setUp();
    fs.writeFileSync(path, "by hand\n");
    await apply(step("link", { path, target: "/dev/null", force: true }));
    expect(contents()).toEqual(["by hand\n"]);
  });

  test("is not copied when its later edits change or are removed with it", async () => {
    const { path, apply, contents } = await setUp();
    const circuit = (value: number) =>
      step("file", { path, content: "a=0\nb=0\n" }) +
      step("line", { path, regexp: "^a=", line: `a=${value}` }, "b");
    await apply(circuit(1));
    await apply(circuit(2));
    await apply("");
    expect(contents()).toEqual([]);
  });
});

describe("an edit", () => {
  test("needs no copy to add, change and remove its own entry", async () => {
    const { root, path, apply, contents } = await setUp();
    fs.writeFileSync(path, "other=1");
    fs.writeFileSync(`${root}/a.json`, '{\n  "other": 1\n}\n');
    const circuit = (value: number) =>
      step("line", { path, regexp: "^a=", line: `a=${value}` }) +
      step("json_value", { path: `${root}/a.json`, key: ["a"], value }, "b");
    await apply(circuit(1));
    await apply(circuit(2));
    await apply("");
    expect(contents()).toEqual([]);
  });

  test("copies a file once for many replaced lines, and again for a line that an operator has changed", async () => {
    const { path, apply, contents } = await setUp();
    fs.writeFileSync(path, "b=0\nc=0\n");
    const circuit = ["a", "b", "c"]
      .map((key) => step("line", { path, regexp: `^${key}=`, line: `${key}=1` }, key))
      .join("");
    await apply(circuit);
    expect(contents()).toEqual(["b=0\nc=0\n"]);
    fs.writeFileSync(path, "b=1\nc=10\na=1\n");
    await apply(circuit);
    expect(contents()).toEqual(["b=0\nc=0\n", "b=1\nc=10\na=1\n"]);
  });

  test("copies a file when a new pattern replaces other text", async () => {
    const { path, apply, contents } = await setUp();
    fs.writeFileSync(path, "b=0\n");
    await apply(step("replace", { path, regexp: "a=0", replacement: "a=1" }));
    await apply(step("replace", { path, regexp: "b=0", replacement: "a=1" }));
    expect(contents()).toEqual(["b=0\n"]);
  });
});

describe("a file with the secret of another step", () => {
  test.each([
    ["a write-only setting", (value: string) => `secret_line = "pw=${value}"`],
    ["a sensitive value", (value: string) => `line = sensitive("pw=${value}")`],
  ])("is copied only when it is adopted, for %s", async (_, setting) => {
    const { root, path, apply, contents } = await setUp();
    const other = `${root}/other.conf`;
    const circuit = (password: string) =>
      step("line", { path, regexp: "^port=", line: "port=2" }, "port") +
      step("line", { path: other, regexp: "^port=", line: "port=2", create: true }, "other") +
      `step "pw" {\nline {\npath = "${path}"\nregexp = "^pw="\n${setting(password)}\n}\n}\n`;
    fs.writeFileSync(path, "port=1\n", { mode: 0o600 });
    await apply(circuit("first-password"));
    fs.writeFileSync(path, "port=3\npw=first-password\n");
    fs.writeFileSync(other, "port=4\n");
    fs.chmodSync(other, 0o600);
    await apply(circuit("first-password"));
    expect(fs.readFileSync(path, "utf8")).toBe("port=2\npw=first-password\n");
    expect(contents()).toEqual(["port=1\n", "port=4\n"]);
  });

  test("is not copied if it is assembled from a rotated secret", async () => {
    const { root, path, apply, contents } = await setUp();
    const directory = `${root}/parts`;
    const circuit = (password: string) =>
      step("file", { path: `${directory}/pw`, secret_content: password, mode: "0600" }, "part") +
      step("fragments", { path, directory, mode: "0600", triggers: { part: "${step.part.revision}" } });
    await apply(circuit("first-password"));
    await apply(circuit("second-password"));
    expect(fs.readFileSync(path, "utf8")).toBe("second-password\n");
    expect(contents()).toEqual([]);
  });
});

describe.each(["tree", "archive"])("the files of the kind %s", (kind) => {
  test("are copied only if Conn3x did not write them", async () => {
    const { root, directory, apply, contents } = await setUp();
    const path = `${root}/site`;
    const deliver = (version: number, names: string[]) => {
      const source = `${directory}/v${version}`;
      fs.mkdirSync(source);
      for (const name of names) fs.writeFileSync(`${source}/${name}`, `${name} ${version}\n`);
      execFileSync("tar", ["-cf", `${source}.tar`, "-C", source, "."]);
      return apply(step(kind, { path, source: kind === "tree" ? source : `${source}.tar` }));
    };
    const plain = Array.from({ length: 12 }, (_, i) => `f${i}`);
    fs.mkdirSync(path);
    fs.writeFileSync(`${path}/f0`, "f0 1\n", { mode: 0o600 });
    fs.writeFileSync(`${path}/f1`, "hand\n");
    fs.writeFileSync(`${path}/later`, "unmanaged\n");
    await deliver(1, [...plain, "old", "edited"]);
    expect(contents()).toEqual(["hand\n"]);
    fs.writeFileSync(`${path}/f2`, "drifted\n");
    fs.writeFileSync(`${path}/edited`, "obsolete and edited\n");
    await deliver(2, [...plain, "later"]);
    expect(contents()).toEqual(["drifted\n", "hand\n", "obsolete and edited\n", "unmanaged\n"]);
    expect(fs.readdirSync(path).sort()).toEqual([...plain, "later"].sort());
  });
});

describe("the store", () => {
  test("stops an adoption whose copy does not fit, also when it is repeated", async () => {
    const { path, store, attempt, apply, contents } = await setUp();
    fs.writeFileSync(path, "x".repeat(2000));
    const circuit = step("file", { path, content: "one\n" });
    for (const _ of [1, 2]) {
      const { diagnostics } = await attempt(circuit, 'copies_max_size = "1K"');
      expect(diagnostics).toMatchObject([{ code: "copy-failed", detail: expect.stringContaining(store) }]);
      expect(fs.readFileSync(path, "utf8")).toHaveLength(2000);
    }
    await apply(circuit);
    expect(contents()).toEqual(["x".repeat(2000)]);
  });

  test("evicts older copies but not that of the adoption, and warns if a repair has no room", async () => {
    const { path, apply, contents } = await setUp();
    const overwrite = (content: string) => {
      fs.writeFileSync(path, content);
      return apply(step("file", { path, content: "one\n" }), 'copies_max_size = "10"');
    };
    for (const content of ["aaaa", "bbbb", "cccc"]) await overwrite(content);
    expect(contents()).toEqual(["aaaa", "cccc"]);
    expect(await overwrite("ddddddd")).toMatchObject([{ severity: "warning", code: "content-not-copied" }]);
    expect(fs.readFileSync(path, "utf8")).toBe("one\n");
    expect(contents()).toEqual(["aaaa", "cccc"]);
  });

  test("loses the copies that are too old in a run that makes no copy", async () => {
    const { path, store, apply, contents } = await setUp();
    fs.mkdirSync(store, { mode: 0o700 });
    for (const [id, days] of [
      ["20200101T000000Z-aaaaaa", 3],
      ["20200102T000000Z-bbbbbb", 1],
    ] as const) {
      const time = new Date(Temporal.Now.instant().subtract({ hours: 24 * days }).epochMilliseconds);
      for (const [name, text] of [
        [id, `${days} days`],
        [`${id}.info`, "reason: update\nsize: 6\n"],
      ] as const) {
        fs.writeFileSync(`${store}/${name}`, text);
        fs.utimesSync(`${store}/${name}`, time, time);
      }
    }
    await apply(step("file", { path, content: "one\n" }), 'copies_max_age = "2d"');
    expect(contents()).toEqual(["1 days"]);
  });

  test("rejects an invalid limit", async () => {
    const { path, attempt } = await setUp();
    await expect(attempt(step("file", { path, content: "" }), 'copies_max_size = "big"')).rejects.toThrow(
      "Invalid value for copies_max_size",
    );
  });
});
