/** Checks that the plan lists every existing object that an apply would remove as a side effect. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";

interface Case {
  readonly name: string;
  /** The script that creates the existing files in `/srv/d`. */
  readonly setupScript: string;
  readonly step: string;
  /** The expected text in the plan, or undefined if nothing is removed. */
  readonly expectedText: string | undefined;
}

const link = (more: string) => `link {\n path = "/srv/d/x"\n target = "t"\n ${more}\n }`;
const cases: readonly Case[] = [
  {
    name: "file_by_link",
    setupScript: "echo precious >x",
    step: link("force = true"),
    expectedText: "also removes a file at this path",
  },
  {
    name: "directory_by_link",
    setupScript: "mkdir x",
    step: link("force = true"),
    expectedText: "also removes an empty directory at this path",
  },
  {
    name: "link_by_link",
    setupScript: "ln -s other x",
    step: link(""),
    expectedText: 'also replaces a symbolic link to "other" at this path',
  },
  { name: "same_link", setupScript: "ln -s t x", step: link(""), expectedText: undefined },
  { name: "nothing", setupScript: ":", step: link("force = true"), expectedText: undefined },
  {
    name: "file_by_hard_link",
    setupScript: "echo precious >x; echo t >t",
    step: 'link {\n path = "/srv/d/x"\n target = "/srv/d/t"\n kind = "hard"\n force = true\n }',
    expectedText: "also removes a file at this path",
  },
  {
    name: "link_by_file",
    setupScript: "echo precious >t; ln -s t x",
    step: 'file {\n path = "/srv/d/x"\n content = "new"\n }',
    expectedText: "also removes a symbolic link at this path",
  },
  {
    name: "purged",
    setupScript: "mkdir x; echo precious >x/theirs",
    step: 'directory {\n path = "/srv/d/x"\n purge = true\n }',
    expectedText: '"purge" will remove them: theirs',
  },
];

describeLab("removals as a side effect of an apply", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-destroyed-"));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const write = (steps: string) =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "d" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`,
    );
  const flat = (text: string) => text.replace(/[\s│]+/g, " ");
  const run = async (...args: readonly string[]) => flat((await conn3x(directory, ...args)).output);

  test.each(cases)(
    "the plan lists the removed objects, if any: $name",
    async ({ setupScript: there, step, expectedText: said }) => {
      await lab.hosts[0].must(`rm -rf /srv/d; mkdir /srv/d; cd /srv/d; ${there}`);
      write(`step "x" {\n ${step}\n }\n`);
      const plan = await run("plan");
      if (said === undefined) expect(plan).not.toContain("removes");
      else expect(plan).toContain(said);
    },
  );

  test("the plan lists the contents of a directory that will be deleted", async () => {
    await lab.hosts[0].must("rm -rf /srv/d");
    write('step "x" {\n directory {\n path = "/srv/d/x"\n on_remove = "delete"\n }\n }\n');
    await run("apply", "-auto-approve");
    await lab.hosts[0].must("mkdir /srv/d/x/sub; echo precious >/srv/d/x/sub/theirs");
    write("");
    expect(await run("plan")).toContain("also removes sub also removes sub/theirs");
    write('step "x" {\n directory {\n path = "/srv/d/x"\n on_remove = "delete"\n }\n when = false\n }\n');
    expect(await run("plan")).toContain("also removes sub also removes sub/theirs");
  });
});
