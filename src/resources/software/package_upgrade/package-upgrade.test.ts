/**
 * Runs the scripts of an upgrade against a fake apk, which the lab does not have. Its output follows the messages of
 * apk-tools. The other package managers are tested on lab hosts.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { toReadRequest } from "../../framework/hook-requests.ts";
import { buildApplyOperations, observeObject } from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { apk } from "../package/apk/apk.ts";
import { packageUpgradeKind as kind } from "./package-upgrade.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-upgrade-"));
  writeFileSync(join(root, "id"), "#!/bin/sh\necho 0\n", { mode: 0o755 });
});
afterEach(() => rmSync(root, { recursive: true }));

/** Runs a script with an apk whose simulations print `simulation`, and which records all other commands. */
function run(script: string, simulation: string) {
  const fake = `#!/bin/sh
case "$*" in
  info) echo curl; echo linux-lts; echo linux-firmware ;;
  *--simulate*) echo "$*" >${root}/simulated; echo '${simulation}' ;;
  *) echo "$*" >>${root}/acted ;;
esac\n`;
  writeFileSync(join(root, "apk"), fake, { mode: 0o755 });
  return spawnSync("sh", { input: script, env: { PATH: `${root}:/usr/bin:/bin` } });
}

const read = (name: string) => (existsSync(join(root, name)) ? readFileSync(join(root, name), "utf8") : "");
const host = { manager: apk, interrupted: false, needsReboot: false };
const upgrade =
  "(1/3) Installing libpsl (0.21-r0)\n(2/3) Upgrading curl (8.4.0-r0 -> 8.5.0-r0)\n(3/3) Purging libold (1-r0)";
const changes = ["upgrade curl 8.4.0-r0 -> 8.5.0-r0", "clean libold 1-r0", "install libpsl 0.21-r0"];

function refresh(simulation: string) {
  const object = testObject(kind, { exclude: ["linux-*"], update_cache: false });
  const probe = kind.read.followUp!.buildProbe({ ...toReadRequest(kind, object, host), purpose: "refresh" });
  const { stdout, stderr } = run(probe?.type === "slow" ? probe.script.text : "", simulation);
  return observeObject(
    kind,
    object,
    kind.read.followUp!.parse({ response: { status: 0, stdout, stderr }, facts: host }),
  );
}

function apply(simulation: string) {
  const [operation] = buildApplyOperations(kind, {
    object: testObject(kind, { package_changes: changes, update_cache: false }),
    found: present(host),
  });
  return run(operation?.do === "script" ? operation.script.text : "", simulation);
}

test("lists the upgrades, and passes the excluded packages by name", () => {
  expect(refresh(upgrade).pending_changes).toEqual(changes);
  expect(read("simulated")).toContain("upgrade --ignore linux-lts linux-firmware\n");
  expect(read("acted")).toBe("");
});

test("rejects a package name from the host that is an option", () => {
  expect(() => refresh("(1/1) Upgrading --force (1 -> 2)")).toThrow("invalid name or version");
});

test("upgrades only the planned packages", () => {
  expect(apply(upgrade).status).toBe(0);
  expect(read("acted")).toBe("--no-progress upgrade curl\n");
});

test("changes nothing if the repository now has another version", () => {
  const { status, stderr } = apply(upgrade.replace("8.5.0", "8.6.0"));
  expect(status).not.toBe(0);
  expect(String(stderr)).toContain("the plan did not show: change curl 8.4.0-r0 8.6.0-r0");
  expect(read("acted")).toBe("");
});
