/**
 * Tests files with several hard links. The plan warns about them, and `unsafe_write` decides whether the links are
 * preserved.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

describeLab("a file with two hard links", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-names-"));
    await lab.hosts[0].must("mkdir -p /srv/n; cd /srv/n; rm -f *; echo old >a; ln a b");
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const write = (body: string) =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "names" {\n${renderHostBlocks(lab.lab, lab.hosts)}  step "a" {\n    ${body}\n  }\n}\n`,
    );
  const flat = (text: string) => text.replace(/[\s│]+/g, " ");

  test.each([
    ["file", 'content = "new\\n"'],
    ["line", 'regexp = "old"\n line = "new"'],
  ])("warns in the plan that replacing the file breaks the link (%s)", async (kind, settings) => {
    write(`${kind} {\n path = "/srv/n/a"\n ${settings}\n }`);
    const plan = await conn3x(directory, "plan");
    expect(flat(plan.output)).toContain("/srv/n/a is one of 2 hard links to the same file");
    await conn3x(directory, "apply", "-auto-approve");
    expect(await lab.hosts[0].must("cd /srv/n; cat a b; stat -c %h a")).toBe("new\nold\n1\n");
  });

  test.each([
    ["file", 'content = "new\\n"'],
    ["line", 'regexp = "old"\n line = "new"'],
  ])("keeps both links with unsafe_write (%s)", async (kind, settings) => {
    write(`${kind} {\n path = "/srv/n/a"\n ${settings}\n unsafe_write = true\n }`);
    const { status, output } = await conn3x(directory, "apply", "-auto-approve");
    expect(status, output).toBe(0);
    expect(output).not.toContain("hard links");
    expect(await lab.hosts[0].must("cd /srv/n; cat a b; stat -c %h a; ls -A")).toBe("new\nnew\n2\na\nb\n");
    expect((await conn3x(directory, "plan", "-detailed-exitcode")).status).toBe(0);
  });
});
