import { expect, test } from "vitest";
import { abbreviateScript } from "./abbreviate-script.ts";
import { commandTitle } from "./plan-title.ts";

test.each([
  "#!/bin/bash",
  "  # Clean up.",
  "set -euo pipefail",
  "set -e # stop early",
  "set -e; set -u",
  'cd "$HOME/my app"',
  "export LANG=C PATH=${PATH}:/opt/bin",
  "umask 077",
  "dir='/srv/$(old)' empty=",
])("skips the line %s", (line) => {
  expect(abbreviateScript(`${line}\n\nrm -rf /srv/old\ntrue\n`)).toBe("rm -rf /srv/old (and 3 more lines)");
});

test.each([
  "set -e; rm -rf /srv/old",
  "cd /srv && rm -rf old",
  "cd /srv#; rm -rf old",
  "cd $(mktemp -d)",
  'export A="$(rm -rf /srv/old)"',
  "A=`rm -rf /srv/old`",
  "LANG=C rm -rf /srv/old",
  "set >/etc/passwd",
  "setfacl -b /srv",
  "A=1 \\",
])("shows the line %s", (line) => {
  expect(abbreviateScript(`set -e\n${line}\ntrue`)).toBe(`${line} (and 2 more lines)`);
});

test("shows the first statement of a script that only prepares the shell", () => {
  expect(abbreviateScript("# Test the directory.\ncd /srv")).toBe("cd /srv (and 1 more line)");
});

test("abbreviates every form of a command in the same way", () => {
  const text = "set -e\nrm -rf /srv/old\n";
  const titles = [{ run: text }, { script: text }, { argv: ["sh", "-c", text] }].map((settings) =>
    commandTitle({ settings: settings as never }),
  );
  expect(titles).toEqual([
    "rm -rf /srv/old (and 1 more line)",
    "/bin/sh: rm -rf /srv/old (and 1 more line)",
    "sh -c 'rm -rf /srv/old (and 1 more line)'",
  ]);
});
