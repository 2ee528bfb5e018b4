import { expect, test } from "vitest";
import { hasGrant, removeGrants } from "./remove-grants.ts";

test.each([
  ["# Created by cloud-init\n\ndebian ALL=(ALL) NOPASSWD:ALL\n", undefined],
  ["#1000 ALL=ALL # not !this, !/bin/su", undefined],
  ["# comment \\\nann ALL=ALL\n", undefined],
  ["ann ALL=(ALL, !root) /bin/ls, \\\n  /bin/echo a\\, !b\r\n", undefined],
  ["ann ALL=/bin/grep ^a{1,!}$\n", undefined],
  ["Defaults:ann use_pty, \\\n noexec\nann ALL=ALL\n", "Defaults:ann use_pty, \\\n noexec\n"],
  ["Cmnd_Alias SU = /bin/su\nann ALL=ALL, !SU\n", "Cmnd_Alias SU = /bin/su\nann ALL = !SU\n"],
  ["ann ALL=ALL\n#includedir /etc/more\n", "#includedir /etc/more\n"],
  ["ann, %ops ALL=(ALL:ALL) NOPASSWD: ALL, !/bin/su\n", "ann, %ops ALL = (ALL:ALL) !/bin/su\n"],
  ["ann web=(app) CWD=/ ALL : db = ALL, NOEXEC: !/bin/su -\n", "ann db = !/bin/su -\n"],
  ["%:ops ALL=sha224:0a1b /bin/ls, !/bin/su\n", "%:ops ALL = !/bin/su\n"],
])("removes the grants from %j", (text, remainder) => {
  expect(hasGrant(text)).toBe(true);
  expect(removeGrants(text)).toBe(remainder);
});

test.each(["Defaults !authenticate\n", "ann ALL=(ALL) !ALL\n", "# ann ALL=ALL\n", ""])(
  "finds no grant in %j",
  (text) => expect(hasGrant(text)).toBe(false),
);
