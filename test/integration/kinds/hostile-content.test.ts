/** @module Edits files that a user has crafted to be slow. Each case takes minutes if its cost is quadratic. */
import { expect, test } from "vitest";
import { setOption } from "../../../src/resources/access/ssh_config_option/edit.ts";
import { withLine } from "../../../src/resources/edits/line/edit.ts";
import { runWithTimeLimit } from "../../../src/resources/edits/structured/edit.ts";
import { splitLines } from "../../../src/resources/framework/text/lines.ts";

const count = 200_000;

test("replaces many matching lines", () => {
  const settings = { line: "b", regexp: "^a", state: "present", backrefs: null } as const;
  const edited = runWithTimeLimit(() => withLine(Buffer.from("a\n".repeat(count)), settings, undefined));
  expect(edited.equals(Buffer.from("b\n".repeat(count)))).toBe(true);
});

test("adds a Host block above a long comment", () => {
  const lines = splitLines(Buffer.from(`${"#\n".repeat(count)}Host *\n`));
  expect(runWithTimeLimit(() => setOption(lines, "git", "Port", ["2"]))[0]?.text).toBe("Host git");
});
