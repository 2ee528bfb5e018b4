import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { type Script, script } from "../../../host/shell/script.ts";
import { buildRecordsScript, parseRecords } from "../query-output-sections.ts";
import { defineTextQuery } from "./read.ts";
import { parseTextFile, printTextFileFunction } from "./read-dynamic-path.ts";

const root = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-text-")));
writeFileSync(join(root, "text"), "a\n\0b");
writeFileSync(join(root, "empty"), "");
symlinkSync("text", join(root, "link"));
execFileSync("mkfifo", [join(root, "fifo")]);
afterAll(() => rmSync(root, { recursive: true }));

const shells = [["/bin/sh"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  const run = ({ text }: Script) => spawnSync(program!, args, { input: text }).stdout;

  test("reads files and runs an extra query in one script", () => {
    const facts = defineTextQuery({
      subject: ({ name }: { readonly name: string }) => name,
      files: (name) => [
        [join(root, name), false],
        [join(root, "text"), true],
      ],
      extraQuery: {
        buildScript: (names) => script`printf '<%s> ' ${names}`,
        parse: (stdout) => String(stdout).split(" "),
      },
      combine: (files, also) => ({
        state: "present",
        facts: [...files.map(({ content }) => content?.toString()), also],
      }),
    });
    const names = ["empty", "missing", "fifo"];
    expect(facts.parse(run(facts.buildScript(names)), names)).toEqual([
      { state: "present", facts: ["", "a\n\0b", "<empty>"] },
      { state: "present", facts: [undefined, "a\n\0b", "<missing>"] },
      { state: "unreadable", why: `depends on ${root}/fifo, which is not a regular file` },
    ]);
  });

  test("reads several files whose paths are computed on the host", () => {
    const paths = ["text", "empty", "no/such", "fifo", "link"].map((name) => join(root, name));
    const output = run(
      buildRecordsScript(
        paths.map((path) => script`c3x_print_text_file ${path} n`),
        printTextFileFunction,
      ),
    );
    const contents = parseRecords(output, paths.length).map((record, i) => {
      const found = parseTextFile(record, paths[i]!);
      return found.state === "present" ? found.facts.content?.toString() : found.state;
    });
    expect(contents).toEqual(["a\n\0b", "", undefined, "unreadable", "unreadable"]);
  });
});
