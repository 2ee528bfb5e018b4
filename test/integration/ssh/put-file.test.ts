import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { FileUploadRequest } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { startBareHost } from "../../../src/host/ssh/testing/bare-host.ts";
import { demoSession } from "../../../src/host/ssh/testing/demo-session.ts";

const demo = demoSession();

let count = 0;
/** Creates a new directory on the demo host and returns its path. */
function directory(): string {
  const path = join(demo.host.root, `d${count++}`);
  mkdirSync(path);
  return path;
}
const put = (path: string, content: string | Buffer, more: Partial<FileUploadRequest> = {}): Promise<void> =>
  demo.session.put({ path, content: Buffer.from(content as string), follow: true, ...more });
const expectHostError = (work: Promise<void>): Promise<HostError> =>
  work.then(
    () => expect.fail("the host should have refused"),
    (error: HostError) => error,
  );
const mode = (path: string): string => (statSync(path).mode & 0o7777).toString(8);
const me = `${process.getuid?.()}:${process.getgid?.()}`;
const owner = (path: string): string => `${statSync(path).uid}:${statSync(path).gid}`;
const isRoot = process.getuid?.() === 0;

describe("content", () => {
  it("is written unchanged, whether small or large, text or binary", async () => {
    const dir = directory();
    const all = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
    const contents = [
      "",
      "x",
      "\n",
      "x\n\n\n",
      "-n %s %% \\n \\\\ 'it''s' \"$x\" `y` \\055",
      "1\x001\x002",
      all,
      Buffer.concat(Array(64).fill(all)),
      Buffer.concat(Array(128).fill(all)),
      Buffer.concat(Array(129).fill(all)),
      Buffer.concat(Array(12_000).fill(all)),
      "text ".repeat(6553),
    ];
    await Promise.all(contents.map((content, i) => put(join(dir, `f${i}`), content)));
    contents.forEach((content, i) => {
      expect(readFileSync(join(dir, `f${i}`)).equals(Buffer.from(content as string)), `content ${i}`).toBe(
        true,
      );
    });
    expect(readdirSync(dir)).toHaveLength(contents.length);
  });

  it("can consist of arbitrary bytes", async () => {
    const path = join(directory(), "any");
    await fc.assert(
      fc.asyncProperty(fc.uint8Array({ maxLength: 200 }), async (bytes) => {
        await put(path, Buffer.from(bytes));
        expect([...readFileSync(path)]).toEqual([...bytes]);
      }),
      { numRuns: 30 },
    );
  });

  it("of several small files is sent in one batch without extra channels", async () => {
    const own = createSessionPool();
    const session = own.session(resolveLogin(demo.host.login));
    const dir = directory();
    await Promise.all(
      ["a", "b", "c"].map((name) =>
        session.put({ path: join(dir, name), content: Buffer.from(name.repeat(20_000)), follow: true }),
      ),
    );
    expect(session.counters).toEqual({ flushes: 1, requests: 3, channels: 1 });
    await own.close();
  });
});

describe("path", () => {
  it("can contain special characters", async () => {
    const dir = directory();
    const names = [
      "a (1)",
      'it\'s "x"',
      "-rf",
      "Šablony x",
      "new\nline",
      "end\n",
      "back\\slash",
      "$HOME `id` *",
      "#",
      " ",
      "~",
      "a: b",
    ];
    await Promise.all(names.map((name) => put(join(dir, name), name)));
    for (const name of names) expect(readFileSync(join(dir, name), "utf8")).toBe(name);
    expect(readdirSync(dir).sort()).toEqual([...names].sort());
    mkdirSync(join(dir, "sub (2)\n"));
    await put(join(dir, "sub (2)\n", "-x"), "deep");
    expect(readFileSync(join(dir, "sub (2)\n", "-x"), "utf8")).toBe("deep");
  });

  it("must be the absolute path of a regular file in an existing directory", async () => {
    const dir = directory();
    for (const path of ["relative", "", `${dir}/`, `${dir}/a\0b`]) {
      expect(await expectHostError(put(path, "x"))).toMatchObject({ code: "write", started: false });
    }
    const missing = await expectHostError(put(`${dir}/no/file`, "x"));
    expect(missing).toMatchObject({ code: "write", hostDown: false });
    expect(missing.message).toContain(`the directory ${dir}/no does not exist`);
    expect((await expectHostError(put(dir, "x"))).message).toContain("it is a directory");
    execFileSync("mkfifo", [join(dir, "fifo")]);
    expect((await expectHostError(put(join(dir, "fifo"), "x"))).message).toContain("not a regular file");
    expect(readdirSync(dir)).toEqual(["fifo"]);
  });
});

describe("mode and owner", () => {
  it("default to 0644 and the login user for a new file", async () => {
    const dir = directory();
    await Promise.all([
      put(join(dir, "plain"), "x"),
      put(join(dir, "secret"), "x", { mode: 0o600 }),
      put(join(dir, "none"), "x", { mode: 0 }),
      put(join(dir, "special"), "x", { mode: 0o4750 }),
    ]);
    expect(["plain", "secret", "none", "special"].map((name) => mode(join(dir, name)))).toEqual([
      "644",
      "600",
      "0",
      "4750",
    ]);
    expect(owner(join(dir, "plain"))).toBe(me);
  });

  it("of an existing file are preserved unless they are specified", async () => {
    const path = join(directory(), "old");
    writeFileSync(path, "old");
    chmodSync(path, 0o2751);
    await put(path, "new");
    expect(mode(path)).toBe("2751");
    await put(path, "new", { mode: 0o640 });
    expect(mode(path)).toBe("640");
  });

  it.runIf(isRoot)(
    "accept names and numeric IDs, and keep the setuid bit when the owner changes",
    async () => {
      const path = join(directory(), "owned");
      await put(path, "x", { owner: "daemon", mode: 0o4755 });
      expect([owner(path), mode(path)]).toEqual(["1:0", "4755"]);
      await put(path, "y", { group: "12345" });
      expect([owner(path), mode(path)]).toEqual(["1:12345", "4755"]);
      await put(path, "z");
      expect([owner(path), mode(path)]).toEqual(["1:12345", "4755"]);
      await put(path, "z", { owner: "2015", group: "bin" });
      expect(owner(path)).toBe("2015:2");
    },
  );

  it("leave the old file and no temporary file if they cannot be set", async () => {
    const dir = directory();
    writeFileSync(join(dir, "f"), "old");
    const error = await expectHostError(put(join(dir, "f"), "new", { owner: "no-such-user" }));
    expect(error).toMatchObject({ code: "write", host: "127.0.0.1" });
    expect(error.message).toMatch(/Failed to write .*\/f on 127.0.0.1: .*(invalid user|no-such-user)/);
    expect(readFileSync(join(dir, "f"), "utf8")).toBe("old");
    expect(readdirSync(dir)).toEqual(["f"]);
  });
});

/**
 * Adds an access control list with one extra user to a file (acl(5)). Returns false if this machine does not support
 * that.
 */
function giveAccessList(path: string): boolean {
  const program = `
import os, struct, sys
entry = lambda tag, bits, who=0xffffffff: struct.pack("<HHI", tag, bits, who)
acl = struct.pack("<I", 2) + entry(1, 6) + entry(2, 4, 1234) + entry(4, 4) + entry(16, 4) + entry(32, 0)
os.setxattr(sys.argv[1], "system.posix_acl_access", acl)`;
  try {
    execFileSync("python3", ["-c", program, path], { stdio: "ignore" });
    return execFileSync("ls", ["-ld", path], { encoding: "utf8" })[10] === "+";
  } catch {
    return false;
  }
}

describe("an access control list", () => {
  const listOf = (path: string): string =>
    execFileSync(
      "python3",
      ["-c", 'import os, sys; print(os.getxattr(sys.argv[1], "system.posix_acl_access").hex())', path],
      { encoding: "utf8" },
    );

  it("is preserved, and is masked by an explicit mode", async (context) => {
    const path = join(directory(), "f");
    writeFileSync(path, "old");
    if (!giveAccessList(path)) context.skip("access control lists are not supported on this machine");
    const before = listOf(path);
    await put(path, "new");
    expect([readFileSync(path, "utf8"), listOf(path)]).toEqual(["new", before]);
    await put(path, "newer", { mode: 0o600 });
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(execFileSync("ls", ["-ld", path], { encoding: "utf8" })[10]).toBe("+");
    expect(readdirSync(join(path, ".."))).toEqual(["f"]);
  });
});

describe("a symbolic link", () => {
  it("is followed through relative and absolute links to a target that may not exist yet", async () => {
    const dir = directory();
    mkdirSync(join(dir, "real\n"));
    symlinkSync("b", join(dir, "a"));
    symlinkSync(join(dir, "c"), join(dir, "b"));
    symlinkSync("real\n/target\n", join(dir, "c"));
    await put(join(dir, "a"), "one");
    expect(readFileSync(join(dir, "real\n/target\n"), "utf8")).toBe("one");
    chmodSync(join(dir, "real\n/target\n"), 0o600);
    await put(join(dir, "a"), "two");
    expect(readFileSync(join(dir, "real\n/target\n"), "utf8")).toBe("two");
    expect(mode(join(dir, "real\n/target\n"))).toBe("600");
    expect(readlinkSync(join(dir, "a"))).toBe("b");
    expect(readdirSync(join(dir, "real\n"))).toEqual(["target\n"]);
  });

  it("is replaced if follow is false, even if it points to a directory or is dangling", async () => {
    const dir = directory();
    mkdirSync(join(dir, "sub"));
    writeFileSync(join(dir, "file"), "kept");
    symlinkSync("sub", join(dir, "to-sub"));
    symlinkSync("file", join(dir, "to-file"));
    symlinkSync("nowhere", join(dir, "to-nowhere"));
    for (const name of ["to-sub", "to-file", "to-nowhere"]) {
      await put(join(dir, name), "new", { follow: false });
      expect(lstatSync(join(dir, name)).isFile()).toBe(true);
      expect(mode(join(dir, name))).toBe("644");
    }
    expect(readFileSync(join(dir, "file"), "utf8")).toBe("kept");
    expect(readdirSync(join(dir, "sub"))).toEqual([]);
  });

  it("that other users can replace is refused with a cause that the message does not show", async () => {
    const dir = directory();
    chmodSync(dir, 0o777);
    symlinkSync(directory(), join(dir, "link"));
    // A small file is written by the shared shell, and a large one on a separate channel.
    for (const content of ["x", Buffer.alloc(1_000_000)]) {
      const { failureCause, message } = await expectHostError(put(join(dir, "link/a"), content));
      expect(failureCause).toBe("unsafe-path");
      expect(message).toMatch(/: it resolves through the symbolic link .* in the step or its circuit$/);
    }
  });

  it("causes an error if it forms a loop or points to a directory", async () => {
    const dir = directory();
    symlinkSync("loop", join(dir, "loop"));
    symlinkSync(".", join(dir, "dot"));
    expect((await expectHostError(put(join(dir, "loop"), "x"))).message).toContain(
      "too many levels of symbolic links",
    );
    expect((await expectHostError(put(join(dir, "dot"), "x"))).message).toContain("it is a directory");
  });
});

describe("a validation command", () => {
  it("receives the complete new file, which is installed if the command succeeds", async () => {
    const dir = directory();
    const name = join(dir, "it's new");
    // The background process outlasts the test's timeout, so the upload must not wait for it.
    const validate = `printf '%%s:' '100%%' >${dir}/seen; cat %s >>${dir}/seen; sleep 60 & exit 0`;
    await put(name, "new\n", { mode: 0o640, validate });
    expect(readFileSync(join(dir, "seen"), "utf8")).toBe("100%:new\n");
    expect([readFileSync(name, "utf8"), mode(name)]).toEqual(["new\n", "640"]);
    expect(readdirSync(dir)).toEqual(["it's new", "seen"]);
  });

  it("leaves the old file in place and reports its output if it fails", async () => {
    const dir = directory();
    writeFileSync(join(dir, "f"), "old");
    for (const content of ["new", "new".repeat(30_000)]) {
      const error = await expectHostError(
        put(join(dir, "f"), content, { validate: "test -s %s; echo 'line 3: broken'; exit 4" }),
      );
      expect(error).toMatchObject({
        code: "invalid",
        hostDown: false,
        advice: expect.stringContaining("line 3: broken"),
      });
    }
    expect(readFileSync(join(dir, "f"), "utf8")).toBe("old");
    expect(readdirSync(dir)).toEqual(["f"]);
  });
});

describe("a backup", () => {
  it.runIf(isRoot)(
    "is not made if the directory's owner replaces the file with a link during the write",
    async () => {
      const dir = directory();
      const secret = join(directory(), "secret");
      writeFileSync(secret, "root's own", { mode: 0o600 });
      const path = join(dir, "f");
      writeFileSync(path, "before");
      chownSync(path, 4321, 4321);
      chownSync(dir, 4321, 4321);
      const validate = `ln -sf ${secret} ${path}`;
      const { message } = await expectHostError(put(path, "new", { follow: false, backup: true, validate }));
      expect(message).toContain("changed while it was being checked");
      const kept = readdirSync(dir).filter((name) => name.endsWith("~"));
      expect(kept.map((name) => readFileSync(join(dir, name), "utf8"))).toEqual([]);
    },
  );

  it("preserves the content and mode of the old file, and is skipped for a new file", async () => {
    const dir = directory();
    await put(join(dir, "f"), "first", { backup: true });
    expect(readdirSync(dir)).toEqual(["f"]);
    chmodSync(join(dir, "f"), 0o600);
    await put(join(dir, "f"), "second", { backup: true, mode: 0o644 });
    const [, kept] = readdirSync(dir).sort();
    expect(kept).toMatch(/^f\.\d{4}-\d\d-\d\dT\d{6}Z-[0-9a-f]{16}~$/);
    expect([readFileSync(join(dir, kept!), "utf8"), mode(join(dir, kept!))]).toEqual(["first", "600"]);
    expect([readFileSync(join(dir, "f"), "utf8"), mode(join(dir, "f"))]).toEqual(["second", "644"]);
  });
});

describe("writing", () => {
  it("replaces the file atomically with a new inode", async () => {
    const path = join(directory(), "f");
    writeFileSync(path, "old");
    const before = statSync(path).ino;
    await put(path, "new");
    expect(statSync(path).ino).not.toBe(before);
  });

  it("removes the temporary file of an interrupted write to the same path", async () => {
    const dir = directory();
    await put(join(dir, "f"), "x");
    const leftOver = await leaveTemporary(dir);
    // Temporary files of this process could still be in use, so make this one appear to belong to another process.
    const ofAnother = leftOver.replace(/-[0-9a-f]{8}-/, "-00000000-");
    expect(ofAnother).not.toBe(leftOver);
    renameSync(join(dir, leftOver), join(dir, ofAnother));
    await put(join(dir, "f"), "y");
    expect(readdirSync(dir)).toEqual(["f"]);
  });

  it("one path concurrently leaves exactly one complete version", async () => {
    const dir = directory();
    const contents = Array.from({ length: 8 }, (_, i) => `${i}`.repeat(i % 2 === 0 ? 100 : 100_000));
    await Promise.all(contents.map((content) => put(join(dir, "f"), content)));
    expect(contents).toContain(readFileSync(join(dir, "f"), "utf8"));
    expect(readdirSync(dir)).toEqual(["f"]);
  });

  /** Interrupts a write so that its temporary file remains, as after a power loss. Returns the name of that file. */
  async function leaveTemporary(dir: string): Promise<string> {
    const own = createSessionPool();
    const session = own.session(resolveLogin(demo.host.login));
    // This fake chmod kills its shell, so that no trap runs.
    writeFileSync(join(demo.host.root, "bin/chmod"), "#!/bin/sh\nkill -9 $PPID\n", { mode: 0o755 });
    await session.put({ path: join(dir, "f"), content: Buffer.from("y"), follow: true }).catch(() => {});
    execFileSync("rm", [join(demo.host.root, "bin/chmod")]);
    await own.close();
    const leftOver = readdirSync(dir).find((name) => name.startsWith(".conn3x-"))!;
    await expect.poll(() => existsSync(`/proc/${leftOver.split("-").at(-1)}`)).toBe(false);
    return leftOver;
  }

  it("fails if the content is corrupted on the host", async () => {
    const dir = directory();
    writeFileSync(join(dir, "f"), "old");
    writeFileSync(join(demo.host.root, "bin/cat"), '#!/bin/sh\n/bin/cat "$@" | tr n m\n', { mode: 0o755 });
    try {
      for (const content of ["new", "new".repeat(30_000)]) {
        expect((await expectHostError(put(join(dir, "f"), content))).message).toContain(
          "checksum of the received content does not match",
        );
      }
      writeFileSync(join(demo.host.root, "bin/cat"), "#!/bin/sh\nhead -c 2\n", { mode: 0o755 });
      expect((await expectHostError(put(join(dir, "f"), "new"))).message).toContain(
        "checksum of the received content does not match",
      );
    } finally {
      execFileSync("rm", [join(demo.host.root, "bin/cat")]);
    }
    expect(readFileSync(join(dir, "f"), "utf8")).toBe("old");
    expect(readdirSync(dir)).toEqual(["f"]);
  });

  it.runIf(!isRoot)("fails if the user has no write permission", async () => {
    const dir = directory();
    chmodSync(dir, 0o555);
    expect((await expectHostError(put(join(dir, "f"), "x"))).message).toContain("Permission denied");
  });

  it.each(["sha256sum", "shasum", "openssl"])("works if %s is the only SHA-256 tool", async (tool) => {
    const bare = await startBareHost(["cat", "chmod", "dd", "mv", "rm", "stat", "wc", tool]);
    const own = createSessionPool();
    const path = join(bare.root, "f");
    const session = own.session(resolveLogin(bare.login));
    for (const content of ["small", "large".repeat(20_000)]) {
      await session.put({ path, content: Buffer.from(content), follow: true });
      expect(readFileSync(path, "utf8")).toBe(content);
    }
    await own.close();
    await bare.close();
  });

  it("fails with an explanation if the host has no SHA-256 tool", async () => {
    const bare = await startBareHost(["cat", "chmod", "dd", "mv", "rm", "stat", "wc"]);
    const own = createSessionPool();
    const work = own
      .session(resolveLogin(bare.login))
      .put({ path: join(bare.root, "f"), content: Buffer.from("x"), follow: true });
    expect((await expectHostError(work)).message).toContain("needs sha256sum, shasum or openssl");
    await own.close();
    await bare.close();
  });
});
