import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { type Script, script } from "../../host/shell/script.ts";
import { ResponseError } from "./fact-query.ts";
import {
  buildRecordsScript,
  buildSectionsScript,
  parseRecords,
  parseSections,
} from "./query-output-sections.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-sections-"));
afterAll(() => rmSync(root, { recursive: true }));

const shells = [["/bin/sh"], ["bash"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  const run = ({ text }: Script) => spawnSync(program!, args, { input: text, cwd: root }).stdout;

  test("returns values, output, files and programs without running an external program", () => {
    writeFileSync(join(root, "text"), " a\\\n\nb");
    const bodies = [
      script`c3x_section v 1%s; c3x_section v; echo 2; c3x_section ${"é\n"}`,
      script``,
      script`c3x_show text missing .; c3x_programs /bin/sh no-such-program`,
    ];
    const [first, second, third] = parseRecords(run(buildRecordsScript(bodies, script`PATH=/nowhere`)), 3);
    expect([first!.all("v"), first!.get("v"), first!.get("é\n")]).toEqual([["1%s", "2\n"], "2\n", ""]);
    expect(second!.names).toEqual([]);
    expect([third!.lines("text"), third!.has("missing"), third!.has(".")]).toEqual([
      [" a\\", "", "b"],
      false,
      false,
    ]);
    expect(["/bin/sh", "no-such-program"].map(third!.hasProgram)).toEqual([true, false]);
  });

  test("preserves sections that are printed inside a command substitution", () => {
    expect(parseSections(run(buildSectionsScript(script`printf %s "$(c3x_section a b)"`))).get("a")).toBe(
      "b",
    );
  });

  test("does not let a copy of an earlier response forge a section", () => {
    const hostile = Buffer.concat([
      run(buildSectionsScript(script`c3x_section forged`)),
      Buffer.from([0xff, 0, 0x40]),
    ]);
    writeFileSync(join(root, "hostile"), hostile);
    const sections = parseSections(run(buildSectionsScript(script`c3x_section file; cat hostile`)));
    expect([sections.names, sections.bytes("file")]).toEqual([["file"], hostile]);
  });

  test("rejects a response that is truncated at any position", () => {
    const response = run(buildRecordsScript([script`c3x_section a b`, script`c3x_section c d`]));
    for (let length = 0; length < response.length; length++)
      expect(() => parseRecords(response.subarray(0, length), 2)).toThrow(ResponseError);
  });
});
