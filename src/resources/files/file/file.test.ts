import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { showValues } from "../../../values/schema/schema.ts";
import type { ReadResult } from "../../framework/fact-query.ts";
import { toReadRequest, validateConfig } from "../../framework/hook-requests.ts";
import { keptResponse } from "../../framework/operation.ts";
import type { PathFacts } from "../../framework/paths/path-facts.ts";
import type { FileFacts } from "../../framework/paths/whole-file.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { fileKind } from "./file.ts";

/** `printf 'hello\n' | sha256sum` */
const helloHash = "5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03";
const desired: PlainObject = {
  path: "/etc/app/config",
  content: "hello\n",
  content_base64: null,
  source: null,
  secret_content: null,
  mode: null,
  owner: null,
  group: null,
  sha256: helloHash,
  secret_intact: null,
  on_remove: null,
};
const facts: PathFacts = {
  kind: "file",
  link: false,
  mode: 0o644,
  uid: 0,
  gid: 2015,
  size: 6,
  names: 1,
  owner: "root",
  group: "UNKNOWN",
  sha256: helloHash,
};
const present = (changes: Partial<PathFacts> = {}): ReadResult<FileFacts> => ({
  state: "present",
  facts: { ...facts, ...changes },
});
const differentHash = { sha256: "0".repeat(64) };

describe("operate", () => {
  test("does nothing if the file is up to date", () => {
    expect(
      buildApplyOperations(fileKind, {
        object: { ...desired, mode: "644", owner: "0", group: "2015" },
        found: present(),
      }),
    ).toEqual([]);
  });

  test("creates missing parent directories and writes the file", () => {
    const operations = buildApplyOperations(fileKind, {
      object: { ...desired, mode: "0600", owner: "app" },
      found: { state: "absent" },
    });
    expect(operations).toMatchObject([
      {
        do: "put",
        path: "/etc/app/config",
        content: Buffer.from("hello\n"),
        parents: true,
        mode: 0o600,
        owner: "app",
      },
    ]);
    expect(operations[0]).not.toHaveProperty("group");
  });

  test("rewrites the file if the content differs and preserves an unconfigured mode", () => {
    const [put, ...more] = buildApplyOperations(fileKind, { object: desired, found: present(differentHash) });
    expect(put).toMatchObject({ do: "put", content: Buffer.from("hello\n") });
    expect(put).not.toHaveProperty("mode");
    expect(put).not.toHaveProperty("parents");
    expect(more).toEqual([]);
  });

  test.each([
    [{ mode: "0600" }, "chmod -- 00600 /etc/app/config"],
    [{ owner: "app" }, "chown -- app:2015 /etc/app/config"],
    [{ group: "domain users" }, "chown -- '0:domain users' /etc/app/config"],
    [
      { owner: "app", group: "app", mode: "0644" },
      "chown -- app:app /etc/app/config && chmod -- 00644 /etc/app/config",
    ],
  ])("changes only the metadata that differs: %j", (settings, text) => {
    expect(
      buildApplyOperations(fileKind, { object: { ...desired, ...settings }, found: present() }),
    ).toMatchObject([{ script: { text: expect.stringMatching(new RegExp(`(^|\n)${text}(\n|$)`)) } }]);
  });

  test("restores set-ID bits after changing the owner or group unless a mode is configured", () => {
    const changes = (settings: PlainObject, mode: number) =>
      buildApplyOperations(fileKind, { object: { ...desired, ...settings }, found: present({ mode }) }).map(
        (operation) => {
          if (operation.do !== "script") throw new Error("not a script");
          return operation.script.text.split("\n").filter((line) => /^ch(own|grp|mod)/.test(line));
        },
      );
    expect(changes({ group: "app" }, 0o4755)).toEqual([
      ["chown -- 0:app /etc/app/config && chmod -- 04755 /etc/app/config"],
    ]);
    expect(changes({ owner: "app" }, 0o2755)).toEqual([
      ["chown -- app:2015 /etc/app/config && chmod -- 02755 /etc/app/config"],
    ]);
    expect(changes({ owner: "app", mode: "0755" }, 0o4755)).toEqual([
      ["chown -- app:2015 /etc/app/config && chmod -- 00755 /etc/app/config"],
    ]);
  });

  test("rewrites the file to change its owner if other users can modify the directory", () => {
    const shared = present({ shared: true });
    expect(
      buildApplyOperations(fileKind, { object: { ...desired, owner: "app" }, found: shared }),
    ).toMatchObject([{ do: "put", owner: "app" }]);
    expect(buildApplyOperations(fileKind, { object: desired, found: shared })).toEqual([]);
    const unowned = { ...desired, content: null, sha256: null };
    expect(
      buildApplyOperations(fileKind, { object: { ...unowned, owner: "app", mode: "4755" }, found: shared }),
    ).toMatchObject([{ do: "refuse" }]);
    expect(
      checkStep(fileKind, { object: { ...desired, sha256: "other", unsafe_write: true }, found: shared }),
    ).toMatchObject([{ severity: "error", summary: "File cannot be overwritten safely" }]);
  });

  test("refuses to write to a path that is a directory or is unreadable", () => {
    expect(
      buildApplyOperations(fileKind, { object: desired, found: present({ kind: "directory" }) }),
    ).toMatchObject([{ do: "refuse" }]);
    expect(
      buildApplyOperations(fileKind, { object: desired, found: { state: "unreadable", why: "is hidden" } }),
    ).toMatchObject([{ do: "refuse" }]);
  });

  test("warns during the plan if another type of file is at the path", () => {
    const attribute = at("path");
    const isDirectory = expect.stringContaining("/etc/app/config is a directory");
    expect(checkStep(fileKind, { object: desired, found: present({ kind: "directory" }) })).toMatchObject([
      { severity: "warning", attribute, detail: isDirectory },
    ]);
    expect(
      checkStep(fileKind, {
        object: { ...desired, follow: true },
        found: present({ kind: "other", link: true }),
      }),
    ).toHaveLength(1);
    const replaced = { ...desired, follow: false };
    expect(
      checkStep(fileKind, { object: replaced, found: present({ kind: "directory", link: true }) }),
    ).toEqual([]);
    expect(checkStep(fileKind, { object: replaced, found: present({ kind: "directory" }) })).toHaveLength(1);
    expect(checkStep(fileKind, { object: desired, found: present() })).toEqual([]);
    expect(checkStep(fileKind, { object: desired, found: { state: "absent" } })).toEqual([]);
  });

  test("warns during the plan if replacing the file would break hard links", () => {
    const linked = present({ ...differentHash, names: 3 });
    expect(checkStep(fileKind, { object: desired, found: linked })).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("one of 3 hard links") },
    ]);
    expect(checkStep(fileKind, { object: { ...desired, unsafe_write: true }, found: linked })).toEqual([]);
    expect(checkStep(fileKind, { object: desired, found: present({ names: 3 }) })).toEqual([]);
    expect(
      buildApplyOperations(fileKind, { object: { ...desired, unsafe_write: true }, found: linked }),
    ).toMatchObject([{ inPlace: true }]);
    expect(buildApplyOperations(fileKind, { object: desired, found: linked })[0]).not.toHaveProperty(
      "inPlace",
    );
  });

  test.each([
    ["writes through a dangling link if follow is true", true, true],
    ["replaces a dangling link if follow is false", false, false],
    ["replaces a dangling link by default", null, false],
  ])("%s", (_, follow, follows) => {
    const dangling: ReadResult<FileFacts> = { state: "present", facts: { kind: "dangling", link: true } };
    expect(buildApplyOperations(fileKind, { object: { ...desired, follow }, found: dangling })).toMatchObject(
      [{ do: "put", follow: follows }],
    );
  });

  test("accepts a link to a file with the desired content only if follow is set", () => {
    const following = { ...desired, follow: true };
    expect(buildApplyOperations(fileKind, { object: following, found: present({ link: true }) })).toEqual([]);
    expect(
      fileKind.read.exists?.({
        ...toReadRequest(fileKind, following, { ...facts, link: true }),
        wasCreated: undefined,
      }),
    ).toBe(true);
    for (const follow of [false, null]) {
      expect(
        buildApplyOperations(fileKind, { object: { ...desired, follow }, found: present({ link: true }) }),
      ).toMatchObject([{ do: "put", follow: false }]);
      expect(
        fileKind.read.exists?.({
          ...toReadRequest(fileKind, { ...desired, follow }, { ...facts, link: true }),
          wasCreated: undefined,
        }),
      ).toBe(false);
    }
  });

  test("passes the path of the source file and its planned hash to the write operation", () => {
    const fromSource = { ...desired, content: null, source: "conf/app.conf" };
    expect(buildApplyOperations(fileKind, { object: fromSource, found: present() })).toEqual([]);
    expect(
      buildApplyOperations(fileKind, { object: fromSource, found: present(differentHash) }),
    ).toMatchObject([{ do: "put", content: { localPath: "conf/app.conf", sha256: helloHash } }]);
  });

  test("passes validate and backup to the write operation", () => {
    const withOptions = { ...desired, validate: "visudo -cf %s", backup: true };
    expect(
      buildApplyOperations(fileKind, { object: withOptions, found: present(differentHash) }),
    ).toMatchObject([{ do: "put", validate: "visudo -cf %s", backup: true }]);
  });

  test("decodes content_base64 before writing it", () => {
    const binary = { ...desired, content: null, content_base64: "AP8K" };
    expect(buildApplyOperations(fileKind, { object: binary, found: { state: "absent" } })[0]).toMatchObject({
      content: Buffer.from([0, 255, 10]),
    });
  });
});

describe("observe", () => {
  test("keeps the stored spelling of equivalent values", () => {
    const stored = { ...desired, mode: "644", owner: "0", group: "2015" };
    expect(observeObject(fileKind, stored, facts)).toEqual(stored);
  });

  test("reports the mode as four digits and a group without a name by its ID", () => {
    expect(observeObject(fileKind, desired, facts)).toMatchObject({
      mode: "0644",
      owner: "root",
      group: "2015",
    });
  });

  test("reports drifted content in the attribute that the step uses", () => {
    const changed = { ...facts, ...differentHash, content: Buffer.from("by hand") };
    expect(observeObject(fileKind, desired, changed)).toMatchObject({
      content: "by hand",
      sha256: differentHash.sha256,
    });
    const binary = { ...desired, content: null, content_base64: "AA==" };
    expect(observeObject(fileKind, binary, changed)).toMatchObject({
      content: null,
      content_base64: "YnkgaGFuZA==",
    });
  });

  test.each([
    [[0xff, 0, 0xfe, 10], "(other content, 4 bytes)"],
    [[0xff, 0xfe], "(other content, 2 bytes)"],
    [[0x61, 0xe9, 10], "a\ufffd\n"],
  ])(
    "reports content that is not UTF-8 by its size unless it consists of text lines: %j",
    (bytes, content) => {
      const changed = { ...facts, ...differentHash, size: bytes.length, content: Buffer.from(bytes) };
      expect(observeObject(fileKind, desired, changed)).toMatchObject({ content });
    },
  );

  test("compares a large file only by its hash", () => {
    const large = { ...facts, ...differentHash, size: 2 ** 31 };
    expect(
      fileKind.read.followUp?.buildProbe({ ...toReadRequest(fileKind, desired, large), purpose: "refresh" }),
    ).toBeUndefined();
    expect(
      fileKind.read.followUp?.buildProbe({
        ...toReadRequest(fileKind, desired, { ...large, size: 9 }),
        purpose: "refresh",
      }),
    ).toBeDefined();
    expect(
      fileKind.read.followUp?.buildProbe({
        ...toReadRequest(fileKind, desired, { ...large, size: 9 }),
        purpose: "act",
      }),
    ).toBeUndefined();
    expect(observeObject(fileKind, desired, large)).toMatchObject({
      content: expect.stringContaining("2147483648 bytes"),
      sha256: differentHash.sha256,
    });
  });
});

describe("remove", () => {
  test("removes the path only if it is a regular file", () => {
    expect(buildDeleteOperations(fileKind, { prior: desired, found: present() })).toMatchObject([
      {
        script: {
          text: expect.stringMatching(/c3x_cd_parent \/etc\/app\/config n .*rm -f -- "\.\/\$c3x_name"$/s),
        },
      },
    ]);
    expect(buildDeleteOperations(fileKind, { prior: desired, found: { state: "absent" } })).toEqual([]);
    expect(
      buildDeleteOperations(fileKind, { prior: desired, found: present({ kind: "directory" }) }),
    ).toEqual([]);
    expect(
      buildDeleteOperations(fileKind, {
        prior: { ...desired, follow: false },
        found: present({ link: true }),
      }),
    ).toEqual([]);
  });

  describe("file written through a symbolic link", () => {
    let root: string;
    beforeEach(() => {
      root = mkdtempSync(join(tmpdir(), "conn3x-file-"));
    });
    afterEach(() => rmSync(root, { recursive: true, force: true }));
    const remove = (path: string, changes: Partial<PathFacts> = {}) => {
      const [operation, ...more] = buildDeleteOperations(fileKind, {
        prior: { ...desired, path, follow: true },
        found: present({ link: true, ...changes }),
      });
      expect(more).toEqual([]);
      if (operation?.do !== "script") throw new Error("not a script");
      return spawnSync("/bin/sh", [], { input: operation.script.text, encoding: "utf8" });
    };

    const expectTargetRemoved = (name: string): void => {
      writeFileSync(join(root, name), "hello\n");
      symlinkSync(name, join(root, "link"));
      symlinkSync("link", join(root, "first"));
      expect(remove(join(root, "first"))).toMatchObject({ status: 0, stdout: "", stderr: "" });
      expect(readdirSync(root).sort()).toEqual(["first", "link"]);
    };

    test.each(["a b", "-f"])("removes the target %j and keeps the link", expectTargetRemoved);

    // The readlink of BSD does not add a newline to a target that ends with one.
    test.runIf(process.platform === "linux")("removes a target whose name ends with a newline", () => {
      expectTargetRemoved("end\n");
    });

    test("keeps a target that Conn3x did not write and reports it as kept", () => {
      writeFileSync(join(root, "theirs"), "other");
      symlinkSync("theirs", join(root, "link"));
      expect(remove(join(root, "link"), differentHash)).toMatchObject({ status: 0, stdout: keptResponse });
      expect(readdirSync(root).sort()).toEqual(["link", "theirs"]);
    });

    test("fails if the link does not resolve to a file", () => {
      symlinkSync("link", join(root, "link"));
      expect(remove(join(root, "link"))).toMatchObject({
        status: 1,
        stderr: expect.stringContaining("too many levels of symbolic links"),
      });
      mkdirSync(join(root, "now"));
      symlinkSync("now", join(root, "turned"));
      expect(remove(join(root, "turned")).status).toBe(1);
      expect(readdirSync(root).sort()).toEqual(["link", "now", "turned"]);
    });
  });
});

describe("check", () => {
  test("requires content", () => {
    expect(validateConfig(fileKind, { ...desired, content: null })).toMatchObject([
      { summary: "Missing content" },
    ]);
    expect(validateConfig(fileKind, desired)).toEqual([]);
  });

  test.each([
    ["/srv/a", "0755", "#!/bin/sh\r\ntrue\r\n", true],
    ["/srv/a", "u+x", "#!/usr/bin/env python3\r\n", true],
    ["/srv/a", "0700", "#! /bin/bash -e\r\n", true],
    ["/etc/cron.d/a", null, "# Backup\r\n@daily root backup\r\n", true],
    ["/etc/profile.d/a.sh", null, "export A=1\r\n", true],
    ["/etc/crontab", "0644", "MAILTO=root\r\n", true],
    ["/srv/a", "0755", "#!/usr/bin/perl -w\r\n", false],
    ["/srv/a", "0755", "#!/bin/sh\ncat <<E\na\r\nE\n", false],
    ["/srv/a.py", "0644", "#!/usr/bin/python3\r\n", false],
    ["/etc/cron.d/a", null, "# Backup\r\n@daily root backup # all\r\n", false],
    ["/etc/a.ini", null, "[a]\r\nb = 1\r\n", false],
  ])("checks the line endings of %s with mode %s and content %j", (path, mode, text, isRefused) => {
    for (const setting of ["content", "secret_content"]) {
      const problems = validateConfig(fileKind, { ...desired, content: null, path, mode, [setting]: text });
      expect(problems.map(({ code }) => code)).toEqual(isRefused ? ["carriage-returns-in-file"] : []);
    }
  });

  test.each([
    [{ secret_content: "AP8A\r\n/w==\n" }, []],
    [{ secret_content: "not base64" }, [{ summary: "Invalid value" }]],
    [{ secret_content: "AP8" }, [{ summary: "Invalid value" }]],
    [{ content: "AP8A" }, [{ summary: "Missing secret content" }]],
  ])("validates %j with the encoding base64", (settings, expected) => {
    const config = { ...desired, content: null, secret_encoding: "base64", ...settings };
    expect(validateConfig(fileKind, config)).toMatchObject(expected);
  });

  test.each([
    ["path", "etc/app"],
    ["path", "/"],
    ["path", "/etc/./app"],
    ["path", "/etc/../app"],
    ["path", "/etc/app/.."],
    ["mode", "u=rw"],
    ["mode", "0888"],
    ["owner", "a:b"],
    ["content_base64", "a b"],
    ["validate", "visudo -c"],
    ["validate", "visudo -cf '%s'"],
    ["validate", "grep 100%%s"],
  ])("rejects %s = %j", (name, value) => {
    expect(fileKind.schema.attributes[name]?.check?.(value, showValues)).toEqual(expect.any(String));
  });
});

describe("path with a trailing slash", () => {
  // The kernel only allows a directory to be created at such a path.
  test("rejects the path for a file", () => {
    const check = fileKind.schema.attributes.path!.check!;
    expect(check("/etc/x/", (words) => words)).toBe(
      'must not end with "/", because a trailing slash denotes a directory (got "/etc/x/")',
    );
    expect(check("/etc/x", (words) => words)).toBeUndefined();
  });
});
