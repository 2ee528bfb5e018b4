import { expect, test } from "vitest";
import { findGrant } from "./shell-access.ts";

test.each([
  ["me ALL=(ALL:ALL) NOPASSWD:ALL", "without password"],
  ["you, %us ALL = ALL", "with password"],
  ["me ALL=(ALL) NOPASSWD: /bin/ls", "none"],
  ["me ALL=NOPASSWD: /bin/ls, \\\n PASSWD: ALL", "with password"],
  ["me ALL=ALL, NOPASSWD: /bin/ls", "with password"],
  ["me ALL=NOPASSWD: ALL\nALL ALL=ALL", "with password"],
  ["# me ALL=ALL\nmeg ALL=ALL", "none"],
  ["me ALL=NOPASSWD: ALL # comment", "without password"],
  ["me ALL=(www-data) NOPASSWD: /bin/ls, ALL", "none"],
  ["me ALL=(ALL, !root) NOPASSWD: ALL", "none"],
  ["me ALL=(app) NOPASSWD: /bin/ls, (app, root) /bin/sh", "without password"],
  ["ALL, !me ALL=NOPASSWD: ALL", "none"],
  ["me ALL=NOPASSWD: ALL, !/bin/su", "without password"],
  ["me ALL=NOPASSWD: ALL, !/bin/sh", "denied"],
  ["Cmnd_Alias SHELLS = /bin/bash, /usr/bin/sh\n%us ALL=(ALL) NOPASSWD: ALL, !SHELLS", "denied"],
  ["me ALL=NOPASSWD: NOEXEC: ALL", "denied"],
  ["Defaults use_pty, noexec", "denied"],
  ["Defaults noexec\nDefaults:me !noexec", "none"],
  ["Defaults:you noexec\nDefaults!/bin/less noexec", "none"],
])("evaluates root shell access under %j as %s", (text, grant) =>
  expect(findGrant(text, ["me", "%us"])).toBe(grant),
);

test("checks the rule for the become user", () => {
  expect(findGrant("me ALL=(app) NOPASSWD: ALL", ["me"], "app")).toBe("without password");
});
