/**
 * Tests yum, apk and pacman by running the real scripts in real shells against fake tools. The output of the fakes is
 * derived from the manual pages and documented formats (rpm(8) query formats, yum list, apk policy and its database,
 * pacman -Q and -Si). test/e2e/software/rpm tests dnf and zypper with the real programs.
 */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Script } from "../../../src/host/shell/script.ts";
import { type ReadResult, ResponseError } from "../../../src/resources/framework/fact-query.ts";
import { buildApplyOperations } from "../../../src/resources/framework/step-lifecycle.ts";
import { managers, type PackageFacts, packageFacts } from "../../../src/resources/software/package/facts.ts";
import { packageKind } from "../../../src/resources/software/package/package.ts";
import {
  buildTransactionScript,
  withPackageManager,
} from "../../../src/resources/software/package/shared/transaction.ts";
import type { Plain, PlainObject } from "../../../src/values/plain-data.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-packages-"));
  for (const tool of [
    "sh",
    "cat",
    "sed",
    "grep",
    "awk",
    "date",
    "stat",
    "sleep",
    "head",
    "tr",
    "uname",
    "mkdir",
  ]) {
    const path = ["/usr/bin", "/bin"].map((directory) => join(directory, tool)).find(existsSync)!;
    symlinkSync(path, join(root, tool));
  }
  fake("id", "echo 0");
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Creates a fake tool that logs its arguments and then runs `body`. */
function fake(name: string, body: string): void {
  const path = join(root, name);
  writeFileSync(path, `#!/bin/sh\necho "${name} $*" >>'${root}/log'\n${body}\n`);
  chmodSync(path, 0o755);
}
const log = () =>
  existsSync(join(root, "log")) ? readFileSync(join(root, "log"), "utf8").trimEnd().split("\n") : [];

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);
let shell: readonly string[] = ["/bin/sh"];
function run({ text }: Script, status = 0): { readonly stdout: Buffer; readonly stderr: string } {
  // Note that busybox may prefer its own applets to the tools in PATH.
  const [program, ...args] = shell;
  const elsewhere = text.replace(/\/var\/(?=cache|lib)/g, `${root}/var/`);
  const done = spawnSync(program!, args, { input: elsewhere, env: { PATH: root } });
  expect({ status: done.status, stderr: status === 0 ? done.stderr.toString() : "" }).toEqual({
    status,
    stderr: "",
  });
  return { stdout: done.stdout, stderr: done.stderr.toString() };
}

const rpm = `case "$*" in
*whatprovides*) printf 'postfix\\tMTA\\npostfix\\tpostfix\\npostfix\\tsmtpdaemon\\n' ;;
*--qf*) printf 'nginx\\tx86_64\\t2\\t1.24.0-1.el9\\nkernel\\tx86_64\\t0\\t5.14.0-1.el9\\nkernel\\tx86_64\\t0\\t5.14.0-9.el9\\nglibc\\ti686\\t0\\t2.34-60.el9\\n'
  echo 'package nosuch is not installed'; exit 2 ;;
esac`;

interface Case {
  readonly fakes: Readonly<Record<string, string>>;
  readonly names: readonly string[];
  readonly found: Readonly<Record<string, Plain>>;
  readonly more: Readonly<Record<string, Plain>>;
}

const cases: Readonly<Record<string, Case>> = {
  yum: {
    fakes: {
      rpm,
      yum: `case "$*" in *list*) cat <<'END'
Available Packages
nginx.x86_64                 2:1.24.0-1.el9                    epel
nginx.x86_64                 2:1.26.0-1.el9
                                                               a-repository-with-a-long-name
END
;; esac`,
    },
    names: ["nginx", "kernel", "glibc", "glibc:i686", "nosuch", "MTA"],
    found: {
      nginx: { state: "installed", version: "2:1.24.0-1.el9" },
      kernel: { state: "installed", version: "5.14.0-9.el9" },
      "glibc:i686": { state: "installed" },
      nosuch: { state: "absent", version: null },
      MTA: { state: "absent" },
    },
    more: { nginx: ["2:1.24.0-1.el9", "2:1.26.0-1.el9"], nosuch: [] },
  },
  pacman: {
    fakes: {
      pacman: `case $1 in
-Qdq) echo bash ;;
-Q) printf 'bash 5.2.026-2\\nnginx 1.26.1-1\\n' ;;
-T) printf 'nosuch\\n'; exit 127 ;;
-Si) printf 'Repository      : extra\\nName            : nginx\\nVersion         : 1.26.2-1\\nDescription     : Name : not this\\n\\n'; exit 1 ;;
esac`,
    },
    names: ["nginx", "nosuch", "sh"],
    found: {
      nginx: { state: "installed", version: "1.26.1-1" },
      sh: { state: "absent" },
      nosuch: { state: "absent" },
    },
    more: { nginx: ["1.26.2-1"], nosuch: [] },
  },
};

const facts = (found: ReadResult<PackageFacts>): PackageFacts => {
  if (found.state !== "present") throw new Error(found.state);
  return found.facts;
};

describe.each(shells)("in %s", (...words) => {
  beforeEach(() => {
    shell = words[0] === "busybox" ? ["/usr/bin/busybox", ...words.slice(1)] : words;
  });

  test.each(Object.entries(cases))(
    "reads the installed and available packages with %s",
    (name, { fakes, names, found, more }) => {
      for (const [tool, body] of Object.entries(fakes)) fake(tool, body);
      const { stdout } = run(packageFacts.buildScript([names]));
      const [first] = packageFacts.parse(stdout, [names]);
      const seen = facts(first!);
      expect(seen.manager.name).toBe(name);
      expect(Object.fromEntries(seen.packages)).toMatchObject(found);
      const reported = seen.manager.parseDetails(
        run(seen.manager.queryDetails(names, true)).stdout.toString(),
        seen,
      );
      for (const [one, available] of Object.entries(more))
        expect(reported.packages.get(one)?.available).toEqual(available);
      const without = seen.manager.parseDetails(
        run(seen.manager.queryDetails(names, false)).stdout.toString(),
        seen,
      );
      expect(without.packages.get("nginx")).not.toHaveProperty("available");
      if (names.includes("MTA")) expect(reported.packages.get("MTA")?.providers).toEqual(["postfix"]);
      if (names.includes("sh")) expect(reported.packages.get("sh")?.providers).toHaveLength(1);
      expect(reported.packages.get("nosuch")?.providers).toEqual([]);
    },
  );
});

describe("apk", () => {
  const { parse, parseDetails: parseMore } = managers.find(({ name }) => name === "apk")!;
  const installed = `installed
P:musl
V:1.2.4-r2
p:so:libc.musl-x86_64.so.1=1

P:nginx
V:1.24.0-r15

P:busybox-binsh
V:1.36.1-r15
p:/bin/sh cmd:sh=1.36.1-r15

P:odd
V:1-r0
f:s

world
alpine-base
nginx=1.24.0-r15
odd
end
`;

  test("reads installed packages from the database and holds from the world file", () => {
    const { packages, interrupted } = parse(installed, ["nginx", "cmd:sh", "nosuch", "odd", "musl"]);
    expect(interrupted).toBe(true);
    expect(Object.fromEntries(packages)).toEqual({
      nginx: { state: "installed", version: "1.24.0-r15", held: true, automatic: false, providers: [] },
      "cmd:sh": {
        state: "absent",
        version: null,
        held: false,
        automatic: true,
        providers: ["busybox-binsh"],
      },
      nosuch: { state: "absent", version: null, held: false, providers: [] },
      odd: { state: "broken", version: "1-r0", held: false, automatic: false, providers: [] },
      musl: { state: "installed", version: "1.2.4-r2", held: false, automatic: true, providers: [] },
    });
    expect(() => parse("", ["a"])).toThrow(ResponseError);
  });

  test("reads the available versions", () => {
    const policy = `nginx policy:
  1.24.0-r15:
    lib/apk/db/installed
  1.24.0-r14:
    https://mirror.example/alpine/v3.18/main
  1.24.0-r16:
    https://mirror.example/alpine/v3.18/main
    https://other.example/main
listed
end
`;
    const more = parseMore(policy, parse(installed, ["nginx", "nosuch"]));
    expect(more.packages.get("nginx")?.available).toEqual(["1.24.0-r16", "1.24.0-r14"]);
    expect(more.packages.get("nosuch")?.available).toEqual([]);
    expect(parseMore("end\n", more)).toBe(more);
  });
});

describe("held packages", () => {
  const of = (name: string) => managers.find((one) => one.name === name)!;
  const rpmAnswer = "rpm\nnginx\tx86_64\t0\t1-1\nbash\tx86_64\t0\t5-1\nend\nlocks\n";
  test.each([
    ["yum", `${rpmAnswer}# Added locks\n0:nginx-1-1.*\n!0:bash-4-1.*\n`],
    ["pacman", "installed\nnginx 1-1\nbash 5-1\nstatus 0\nignored linux nginx\nend\n"],
  ])("are detected with %s", (name, answer) => {
    const { packages } = of(name).parse(answer, ["nginx", "bash"]);
    expect([packages.get("nginx")?.held, packages.get("bash")?.held]).toEqual([true, false]);
  });
});

describe("operations", () => {
  const settings = (more: PlainObject): PlainObject => ({
    name: "p",
    names: null,
    version: null,
    state: null,
    hold: null,
    update_cache: false,
    cache_valid_time: null,
    lock_timeout: 5,
    on_remove: null,
    ...more,
  });
  /** Runs the scripts that bring the package `p` from the given state to the desired settings. */
  function operate(name: string, object: PlainObject, state: "installed" | "absent", version = "1-1"): void {
    const manager = managers.find((one) => one.name === name)!;
    const there = {
      state,
      version: state === "absent" ? null : version,
      held: false,
      providers: [],
    } as const;
    const found = {
      state: "present",
      facts: { manager, interrupted: false, packages: new Map([["p", there]]) },
    } as const;
    for (const operation of buildApplyOperations(packageKind, { object: settings(object), found })) {
      if (operation.do !== "script") throw new Error(operation.do);
      run(operation.script);
    }
  }

  test.each<[string, PlainObject, "installed" | "absent", string]>([
    ["apk", {}, "absent", "apk --no-progress add p"],
    ["apk", { version: "1.22.*" }, "absent", "apk --no-progress add p=~1.22"],
    ["apk", { state: "purged" }, "installed", "apk --no-progress del --purge p"],
    ["apk", { hold: true }, "installed", "apk --no-progress add p=1-1"],
    ["pacman", {}, "absent", "pacman --noconfirm --noprogressbar -S --needed -- p"],
    ["pacman", { state: "purged" }, "installed", "pacman --noconfirm --noprogressbar -Rn -- p"],
    ["pacman", { update_cache: true }, "absent", "pacman --noconfirm --noprogressbar -Sy"],
  ])("runs the right %s command for %j", (name, object, state, command) => {
    shell = ["/bin/sh"];
    fake("pacman", ":");
    fake("apk", "case $1 in list) echo 'p-1-1 x86_64 {p} (MIT) [installed]' ;; esac");
    operate(name, object, state);
    expect(log()).toContain(command);
  });

  test.each([
    ["apk", "echo 'ERROR: Unable to lock database: Resource temporarily unavailable'; exit 99"],
    ["pacman", "echo 'error: failed to init transaction (unable to lock database)'; exit 1"],
  ])("waits while another process holds the lock of %s", (name, busy) => {
    shell = ["/bin/sh"];
    fake(name, `[ "$(grep -c . '${root}/log')" -gt 4 ] || { ${busy}; }`);
    operate(name, {}, "absent");
    expect(log().length).toBeGreaterThan(4);
  });

  test.each([
    [
      "apt",
      "apt-mark",
      "E: Could not get lock /var/lib/dpkg/lock. It is held by process 1 (apt)",
      100,
      "hold -- p",
    ],
    [
      "apt",
      "apt-mark",
      "dpkg: error: dpkg frontend lock was locked by another process with pid 1",
      100,
      "hold -- p",
    ],
    ["apk", "apk", "ERROR: Unable to lock database: Resource temporarily unavailable", 99, "add p=1-1"],
  ])("waits for the lock when holding a package: %s, %s", (name, tool, complaint, status, words) => {
    shell = ["/bin/sh"];
    fake(
      tool,
      `case "$*" in list*) echo 'p-1-1 x86_64 {p} (MIT) [installed]'; exit ;; esac
[ "$(grep -c . '${root}/log')" -gt 2 ] || { echo '${complaint}'; exit ${status}; }`,
    );
    operate(name, { hold: true }, "installed");
    expect(log().at(-1)).toContain(words);
    expect(log().length).toBeGreaterThan(2);
  });

  test("queries yum once for all packages, and again only for names that are not packages", () => {
    shell = ["/bin/sh"];
    fake("rpm", 'case "$*" in *there*) exit 0 ;; esac; exit 1');
    fake(
      "yum",
      `case "$*" in
*provides*) echo postfix ;;
*list*MTA*redis*) printf 'nginx.x86_64 1.24-1 epel\\nredis.noarch 2:7-1 epel\\n' ;;
esac`,
    );
    const manager = managers.find((one) => one.name === "yum")!;
    const wanted = [
      { name: "there" },
      { name: "nginx", version: "1.24-1" },
      { name: "MTA" },
      { name: "redis:noarch" },
    ];
    const change = { verb: "install", packages: wanted, overridesHold: false } as const;
    run(buildTransactionScript(manager, change, { removable: [], listsAge: undefined }, { lockTimeout: 0 }));
    const asked = log().filter(
      (line) => line.startsWith("yum") && !/ (?:install|downgrade) |mark/.test(line),
    );
    expect(asked[0]).toContain("list available");
    const together = log().filter((line) => line.endsWith(" nginx-1.24-1 MTA redis.noarch"));
    expect(together.filter((line) => !line.includes(" there "))).toHaveLength(1);
    expect(asked.length).toBeGreaterThan(1);
    expect(asked.slice(1).every((line) => line.endsWith(" MTA"))).toBe(true);
    expect(asked.length).toBeLessThanOrEqual(3);
  });

  test("explains why an operation is not possible", () => {
    shell = ["/bin/sh"];
    const patience = { lockTimeout: 0 };
    const of = (name: string) => managers.find((one) => one.name === name)!;
    const holding = (name: string) => withPackageManager(of(name), patience, of(name).hold(["p"]));
    expect(run(holding("pacman"), 1).stderr).toContain("IgnorePkg");
    fake("yum", "exit 1");
    fake("rpm", "exit 1");
    const doing = (name: string, verb: "install" | "remove") =>
      buildTransactionScript(
        of(name),
        { verb, packages: [{ name: "p" }], overridesHold: false },
        { removable: [], listsAge: undefined },
        patience,
      );
    expect(run(doing("yum", "install"), 1).stderr).toContain("the host's package lists do not contain p");
    fake("id", "echo 1000");
    for (const { name } of managers)
      for (const script of [doing(name, "remove"), holding(name)])
        expect(run(script, 1).stderr).toContain("managing packages requires root");
  });
});
