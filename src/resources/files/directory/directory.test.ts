import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import type { ReadResult } from "../../framework/fact-query.ts";
import { mergeValues, toPlanRequest, toReadRequest, withDefaults } from "../../framework/hook-requests.ts";
import { keptResponse, type Operation } from "../../framework/operation.ts";
import { soleOwnership } from "../../framework/ownership.ts";
import type { PathFacts } from "../../framework/paths/path-facts.ts";
import { buildApplyOperations, buildDeleteOperations, checkStep } from "../../framework/step-lifecycle.ts";
import { directoryKind } from "./directory.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-directory-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const directoryObject = (path: string, settings: PlainObject = {}): PlainObject => ({
  path,
  mode: null,
  owner: null,
  group: null,
  on_remove: null,
  ...settings,
});
const existingDirectory: ReadResult<PathFacts> = {
  state: "present",
  facts: {
    kind: "directory",
    link: false,
    mode: 0o755,
    uid: 0,
    gid: 0,
    size: 0,
    names: 2,
    owner: "root",
    group: "root",
  },
};

/** Runs script operations in a real shell with a strict umask, and returns their exit statuses. */
const runOperations = (operations: readonly Operation[]) =>
  operations.map((operation) => {
    if (operation.do !== "script") throw new Error(`not a script: ${operation.do}`);
    return spawnSync("/bin/sh", [], { input: `umask 077\n${operation.script.text}` }).status;
  });
const readMode = (path: string) => (statSync(path).mode & 0o7777).toString(8);

describe("operate", () => {
  test("creates the directory and missing parents with mode 0755 regardless of the umask", () => {
    expect(
      runOperations(
        buildApplyOperations(directoryKind, {
          object: directoryObject(join(root, "a b/c")),
          found: { state: "absent" },
        }),
      ),
    ).toEqual([0]);
    expect([readMode(join(root, "a b")), readMode(join(root, "a b/c"))]).toEqual(["755", "755"]);
  });

  test("applies the configured mode and does not change existing parents", () => {
    mkdirSync(join(root, "p"), { mode: 0o700 });
    runOperations(
      buildApplyOperations(directoryKind, {
        object: directoryObject(join(root, "p/q"), { mode: "2750" }),
        found: { state: "absent" },
      }),
    );
    expect([readMode(join(root, "p")), readMode(join(root, "p/q"))]).toEqual(["700", "2750"]);
  });

  test("removes only the directories that it created if the owner does not exist", () => {
    mkdirSync(join(root, "empty"));
    for (const path of ["empty/a b/c/d//", "empty/e"]) {
      const operations = buildApplyOperations(directoryKind, {
        object: directoryObject(join(root, path), { owner: "no-such-user" }),
        found: {
          state: "absent",
        },
      });
      expect(runOperations(operations)).toEqual([1]);
    }
    expect(readdirSync(root)).toEqual(["empty"]);
    expect(readdirSync(join(root, "empty"))).toEqual([]);
  });

  test("does not change an up-to-date directory and refuses to replace a file", () => {
    expect(
      buildApplyOperations(directoryKind, {
        object: directoryObject("/srv", { mode: "755", owner: "root" }),
        found: existingDirectory,
      }),
    ).toEqual([]);
    const file: ReadResult<PathFacts> = {
      state: "present",
      facts: { ...existingDirectory.facts, kind: "file" },
    };
    expect(
      buildApplyOperations(directoryKind, { object: directoryObject("/srv"), found: file }),
    ).toMatchObject([{ do: "refuse" }]);
    expect(checkStep(directoryKind, { object: directoryObject("/srv"), found: file })).toMatchObject([
      { severity: "warning" },
    ]);
    expect(checkStep(directoryKind, { object: directoryObject("/srv"), found: existingDirectory })).toEqual(
      [],
    );
  });
});

test("accepts a link to a directory as existing unless Conn3x created the directory", () => {
  const link = { ...existingDirectory.facts, link: true } as PathFacts;
  expect(
    directoryKind.read.exists?.({
      ...toReadRequest(directoryKind, directoryObject("/srv"), link),
      wasCreated: false,
    }),
  ).toBe(true);
  expect(
    directoryKind.read.exists?.({
      ...toReadRequest(directoryKind, directoryObject("/srv"), link),
      wasCreated: true,
    }),
  ).toBe(false);
  expect(
    directoryKind.read.exists?.({
      ...toReadRequest(directoryKind, directoryObject("/srv"), { ...link, link: false }),
      wasCreated: true,
    }),
  ).toBe(true);
});

describe("remove", () => {
  test("removes an empty directory", () => {
    const path = join(root, "empty");
    mkdirSync(path);
    expect(
      runOperations(
        buildDeleteOperations(directoryKind, { prior: directoryObject(path), found: existingDirectory }),
      ),
    ).toEqual([0]);
    expect(existsSync(path)).toBe(false);
  });

  test("keeps a non-empty directory without failing", () => {
    const path = join(root, "full");
    mkdirSync(path);
    writeFileSync(join(path, "theirs"), "");
    expect(
      runOperations(
        buildDeleteOperations(directoryKind, { prior: directoryObject(path), found: existingDirectory }),
      ),
    ).toEqual([0]);
    expect(existsSync(join(path, "theirs"))).toBe(true);
  });

  test("deletes the contents if on_remove is delete", () => {
    const path = join(root, "full");
    mkdirSync(path);
    writeFileSync(join(path, "ours"), "");
    runOperations(
      buildDeleteOperations(directoryKind, {
        prior: directoryObject(path, { on_remove: "delete" }),
        found: existingDirectory,
      }),
    );
    expect(existsSync(path)).toBe(false);
  });

  test("keeps a link that has replaced the directory and reports it as kept", () => {
    mkdirSync(join(root, "theirs"));
    const path = join(root, "link");
    symlinkSync("theirs", path);
    const link: ReadResult<PathFacts> = {
      state: "present",
      facts: { ...existingDirectory.facts, link: true },
    };
    for (const on_remove of [null, "delete"]) {
      const [operation] = buildDeleteOperations(directoryKind, {
        prior: directoryObject(path, { on_remove }),
        found: link,
      });
      if (operation?.do !== "script") throw new Error("not a script");
      expect(spawnSync("/bin/sh", [], { input: operation.script.text, encoding: "utf8" }).stdout).toBe(
        keptResponse,
      );
    }
    expect(readdirSync(root).sort()).toEqual(["link", "theirs"]);
  });
});

test.each([
  ["delete", ["removes a"]],
  [null, []],
])("with on_remove = %s, the plan of a removal lists the contents as %j", (onRemove, text) => {
  const removal = mergeValues(
    directoryKind,
    directoryObject("/srv", { on_remove: onRemove, purge: true }),
    directoryKind.removal!.asSettings!({
      ownership: soleOwnership,
      prior: withDefaults(directoryKind, directoryObject("/srv", { on_remove: onRemove, purge: true })),
    }),
  );
  const facts = { kind: "directory", link: false, extra: ["a"] };
  const effects = directoryKind.plan!.sideEffects!({
    ...toPlanRequest(directoryKind, removal),
    facts,
    removals: { named: new Set() },
    changes: [],
  });
  expect([effects?.text, effects?.obstacles]).toEqual([text, onRemove === null ? ["/srv/a"] : undefined]);
});
