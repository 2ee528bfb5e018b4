/** Tests the live progress display in a pseudo-terminal created by script(1). */
import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleProgram();
  site = await openSite();
});

afterAll(async () => {
  await site?.remove();
});

const hasScript = spawnSync("script", ["--version"]).status === 0;

test.runIf(hasScript)(
  "apply shows the progress of each host, and leaves only the completed steps on the screen",
  async () => {
    const slow = site.circuit.replace(
      '  step "page" {',
      '  step "slow" {\n    command {\n      run = "sleep 1"\n    }\n  }\n\n  step "page" {',
    );
    site.write(slow);
    const command = `stty cols 100; ${process.execPath} ${program.file} apply`;
    const { status, stdout } = await program.spawn("script", ["-qefc", command, "/dev/null"], {
      cwd: site.directory,
      input: "yes\n",
      env: { TERM: "xterm" },
    });
    expect(status, stdout).toBe(0);
    expect(stdout).toContain("Enter a value:");
    // The coloured progress lines are drawn during the run and erased afterwards.
    expect(stdout).toMatch(/Hosts:\S* 0 of 1 done, 1 running; steps: 1 of 5; /);
    expect(stdout).toMatch(/ {2}web \/ slow on web1 \(0\.\ds\)/);
    // Erasing must start in the first column. Otherwise part of a word would remain after the terminal echoes ^C.
    expect(stdout.replaceAll("\x1b", "␛")).not.toMatch(/[^\r]␛\[\d+A/);
    const shown = renderScreen(stdout);
    expect(shown).not.toContain("running; steps");
    expect(shown).toMatch(/web \/ page on web1: Created after \d\.\ds\n/);
    expect(shown).not.toContain("Creating...");
    expect(shown).toMatch(
      /\nApply complete! 1 of 1 host changed\. 3 created; 1 command and 1 handler ran\.\n/,
    );
  },
);

test.runIf(hasScript)(
  "^C at the approval prompt cancels the apply without mentioning running operations",
  async () => {
    site.write(site.circuit.replace('"hello"', '"other"'));
    const { status, stdout } = await program.spawn(
      "script",
      ["-qefc", `${process.execPath} ${program.file} apply`, "/dev/null"],
      {
        cwd: site.directory,
        env: { TERM: "xterm", NO_COLOR: "1" },
        inputOn: { text: "Enter a value:", input: "\x03" },
      },
    );
    expect(status).toBe(1);
    expect(stdout).toContain("Apply cancelled.");
    expect(stdout).not.toContain("running operations");
  },
);

/**
 * Returns the final screen contents of a terminal with unlimited height. Interprets cursor-up and erase sequences, and
 * drops colours.
 */
function renderScreen(output: string): string {
  const lines = [""];
  let row = 0;
  // Replace the escape character with a visible symbol to keep the patterns readable.
  const text = output.replaceAll("\x1b", "␛").replaceAll("\r\n", "\n");
  for (const [part] of text.matchAll(/␛\[\d*(?:;\d+)*[A-Za-z]|\n|\r|[^␛\n\r]+/g)) {
    const up = /^␛\[(?<rows>\d+)A$/.exec(part)?.groups?.rows;
    if (up !== undefined) row = Math.max(0, row - Number(up));
    else if (part === "␛[J") lines.splice(row, lines.length, "");
    else if (part === "\n") lines[++row] ??= "";
    else if (!part.startsWith("␛") && part !== "\r") lines[row] += part;
  }
  return lines.join("\n");
}
