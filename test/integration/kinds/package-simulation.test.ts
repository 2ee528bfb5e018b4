/**
 * Tests how the side effects of a change are parsed from the output of each package manager.
 *
 * The fixtures were captured from apt 2.6.1 and pacman 6.0.2, in root directories with the same packages. x-lib 1.0 is
 * installed, and x-use1 and the other x-use packages depend on it. x-new requires x-lib 2.0, and x-rival conflicts with
 * x-use1. The output of yum 3 and apk is synthetic, based on yum(8) and the messages of apk-tools.
 */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { managers } from "../../../src/resources/software/package/facts.ts";
import type { PackageChange } from "../../../src/resources/software/package/shared/package-manager.ts";
import {
  buildTransactionScript,
  parseSimulation,
  querySimulation,
} from "../../../src/resources/software/package/shared/transaction.ts";
import { listSideEffects } from "../../../src/resources/software/package/side-effects.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-simulation-"));
  fake("id", "echo 0");
  fake("uname", "echo x86_64");
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Installs a shell script in the test's PATH as a fake for the named program. */
function fake(name: string, body: string): void {
  writeFileSync(join(root, name), `#!/bin/sh\n${body}\n`);
  chmodSync(join(root, name), 0o755);
}
const fixture = (name: string) =>
  `cat ${join(import.meta.dirname, "../../../src/resources/software/package/fixtures", name)}.txt`;
const recordCall = () => `echo "$*" >>${root}/acted`;

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["/usr/bin/busybox", "sh"]].filter(
  ([program]) => spawnSync(program!, ["--help"]).error === undefined,
);
const run = (text: string, [program, ...args]: readonly string[]) =>
  spawnSync(program!, args, { input: text, env: { PATH: `${root}:/usr/bin:/bin` }, encoding: "utf8" });

const yum = `Dependencies Resolved

================================================================================
 Package                     Arch        Version         Repository        Size
================================================================================
Removing:
 x-lib                       noarch      1.0-1           @x                 0.0
Removing for dependencies:
 x-use1                      noarch      1.0-1           @x                 0.0
 x-use2-with-a-name-that-is-too-long
                             i686        2:1.0-1         @x                 0.0

Transaction Summary
================================================================================
Remove  1 Package (+2 Dependent packages)

Installed size: 0.0
Exiting on user command`;

const tools: Readonly<Record<string, () => void>> = {
  apt() {
    fake(
      "apt-get",
      `case "$*" in *-s*remove*) ${fixture("apt-remove")} ;; *-s*) ${fixture("apt-install")} ;;
*--no-remove*x-rival) echo 'E: Packages need to be removed but remove is disabled.' >&2; exit 100 ;; *) ${recordCall()} ;; esac`,
    );
    fake("apt-cache", `for p in "$@"; do echo "$p:"; done`);
    fake("dpkg", "echo amd64");
  },
  yum() {
    fake("yum", `case "$*" in *assumeno*) cat <<'E'\n${yum}\nE\nexit 1 ;; *) ${recordCall()} ;; esac`);
  },
  apk() {
    fake(
      "apk",
      `case "$*" in
*simulate*rdepends*) printf '(1/3) Purging x-use1 (1.0-r0)\\n(2/3) Purging x-use2 (1.0-r0)\\n(3/3) Purging x-lib (1.0-r0)\\nOK: 5 MiB in 14 packages\\n' ;;
*simulate*del*x-lib*) printf 'World updated, but the following packages are not removed due to:\\n  x-lib: x-use1 x-use2\\n' ;;
*simulate*del*) printf '(1/2) Purging x-use1 (1.0-r0)\\n(2/2) Purging x-lib (1.0-r0)\\nOK: 5 MiB in 14 packages\\n' ;;
*simulate*add*) printf '(1/4) Purging x-use1 (1.0-r0)\\n(2/4) Upgrading x-lib (1.0-r0 -> 2.0-r0)\\n(3/4) Installing x-new (1.0-r0)\\n(4/4) Installing x-rival (1.0-r0)\\nOK: 5 MiB in 14 packages\\n' ;;
*) ${recordCall()} ;; esac`,
    );
  },
  pacman() {
    fake(
      "pacman",
      `case "$*" in
*print-format*-R*) ${fixture("pacman-remove")} ;;
*print-format*) ${fixture("pacman-install")} ;;
-Q) ${fixture("pacman-installed")} ;;
-Qi) ${fixture("pacman-details")} ;;
-Si*) ${fixture("pacman-available")} ;;
*) ${recordCall()} ;; esac`,
    );
  },
};

const change = (verb: PackageChange["verb"], ...names: readonly string[]): PackageChange => ({
  verb,
  packages: names.map((name) => ({ name })),
  overridesHold: false,
});

const four = ["removes x-use1 1.0", "removes x-use2 1.0", "removes x-use3 1.0", "removes x-use4 1.0"];
const two = ["removes x-use1 1.0-1", "removes x-use2 1.0-1"];
const expected: readonly (readonly [string, PackageChange, readonly string[]])[] = [
  ["apt", change("remove", "x-lib"), four],
  [
    "apt",
    change("install", "x-new", "x-rival"),
    ["removes x-use1 1.0", "changes x-lib from 1.0 to 2.0", "installs x-extra 1.0"],
  ],
  ["yum", change("remove", "x-lib"), [two[0]!, "removes x-use2-with-a-name-that-is-too-long:i686 2:1.0-1"]],
  ["apk", change("remove", "x-lib"), ["removes x-use1 1.0-r0", "removes x-use2 1.0-r0"]],
  ["apk", change("remove", "x-use1"), ["removes x-lib 1.0-r0, which is no longer needed"]],
  [
    "apk",
    change("install", "x-new", "x-rival"),
    ["removes x-use1 1.0-r0", "changes x-lib from 1.0-r0 to 2.0-r0"],
  ],
  ["pacman", change("remove", "x-lib"), two],
  ["pacman", change("install", "x-new", "x-rival"), [two[0]!, "changes x-lib from 1.0-1 to 2.0-1"]],
];

describe.each(shells)("in %s", (...shell) => {
  test.each(expected)(
    "%s reports the side effects of %j and refuses removals that are not allowed",
    (name, packageChange, effects) => {
      tools[name]!();
      const manager = managers.find((one) => one.name === name)!;
      const simulated = run(querySimulation(manager, packageChange).text, shell);
      expect(simulated.stderr).toBe("");
      expect(listSideEffects(parseSimulation(simulated.stdout), [])?.text.toSorted()).toEqual(
        effects.toSorted(),
      );
      const removals = effects.filter(
        (text) => text.startsWith("removes") && !text.includes("no longer needed"),
      );
      const applyChange = (removable: readonly string[]) =>
        run(
          buildTransactionScript(
            manager,
            packageChange,
            { removable, listsAge: undefined },
            { lockTimeout: 0 },
          ).text,
          shell,
        );
      if (removals.length > 0) {
        const refused = applyChange([]);
        expect(refused.status).toBe(86);
        for (const text of removals) expect(refused.stderr).toContain(text.split(" ")[1]);
        expect(() => readFileSync(join(root, "acted"))).toThrow();
      }
      const allowed = applyChange(["x-use*"]);
      expect({ status: allowed.status, stderr: allowed.stderr }).toEqual({ status: 0, stderr: "" });
      expect(readFileSync(join(root, "acted"), "utf8")).toContain(packageChange.packages[0]!.name);
    },
  );
});
