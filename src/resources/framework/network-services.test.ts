import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import stateLibrary from "../../host/shell/network-state.sh";
import { checkerCrashStatus, networkServices } from "./network-services.ts";

/** Runs a script in a temporary directory, with stand-ins for some programs. */
function run(text: string, programs: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-network-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, body] of Object.entries(programs))
    writeFileSync(join(cwd, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return spawnSync("sh", ["-c", text], { cwd, env: { PATH: `${cwd}:/usr/bin:/bin` }, encoding: "utf8" });
}

const findService = (name: string) => networkServices.find((one) => one.name === name)!;

test("gives netplan 1.2 its generator in the copy", () => {
  const generator = "/usr/lib/systemd/system-generators/netplan";
  const netplan = `[ "$(readlink "$3${generator}")" = ${generator} ]`;
  expect(run(findService("netplan").check!.text, { netplan }).status).toBe(0);
});

test("hides the name of the copy, which differs between the checks of the old and the new files", () => {
  const netplan = 'echo "$3/a and $3/b"; exit 1';
  expect(run(findService("netplan").check!.text, { netplan }).stderr).toBe("/a and /b\n");
});

const acceptControl = '[ "$1" != --interfaces ] || exit 0';

test.each([
  ["an error", `${acceptControl}; echo 'unknown method' >&2; exit 1`, 1],
  ["an error before a traceback", `${acceptControl}; printf 'bad key\\nTraceback' >&2; exit 1`, 1],
  ["a traceback", `${acceptControl}; printf '\\nWARNING: mode\\nTraceback' >&2; exit 1`, checkerCrashStatus],
  ["a signal", `${acceptControl}; kill -s KILL $$`, checkerCrashStatus],
  ["an error for a valid configuration too", "echo 'no netlink' >&2; exit 1", checkerCrashStatus],
])("classifies a checker that ends with %s", (_, ifquery, status) => {
  expect(run(findService("ifupdown").check!.text, { ifquery }).status).toBe(status);
});

test.each([
  ["ifupdown", '[ "$2" != eth1 ]', "address flush dev eth1 scope global\n"],
  ["ifupdown2", "exit 2", ""],
])("flushes only the interfaces that %s has forgotten", (_, state, flushed) => {
  const { stdout } = run(`${stateLibrary}\necho lo >all-links; : >log; c3x_clean_network; cat log`, {
    ifquery: `if [ "$1" = --list ]; then printf 'eth0\\neth1\\n'; else ${state}; fi`,
    ip: '[ "$1" != address ] || echo "$*" >>log',
  });
  expect(stdout).toBe(flushed);
});

test("leaves the unchanged interfaces of ifupdown2 up during a rollback", () => {
  const programs = { ifreload: "echo reload >&2", ifdown: "echo down >&2", ifup: ":" };
  expect(run(findService("ifupdown").load.text, programs).stderr).toBe("reload\n");
});
