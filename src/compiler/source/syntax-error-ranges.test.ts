/** Tests that references to a step or handler with errors are not reported, while other unknown names still are. */
import { expect, it } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds } from "../testing/kinds.ts";

const file = '    file {\n      path = "/x"\n    }\n';
const users = `  step "user" {
${file}    when   = step.lost.changed || step.nope.changed
    notify = [handler.lost, handler.nope]
  }
`;

/**
 * Compiles a circuit with the given blocks, and returns the error summaries that mention the names "lost" or "nope".
 */
function listUnknownNameErrors(blocks: string): readonly string[] {
  const text = `circuit "web" {\n  hosts = { a = "10.0.0.1" }\n${blocks}${users}}\noutput "o" {\n  value = [conn3x_file.web__lost, conn3x_file.web__nope]\n}\n`;
  const { diagnostics } = compileFiles([new SourceFile("main.circuit.hcl", text)], {
    directory: ".",
    kinds: testKinds,
  });
  return diagnostics.map(({ summary }) => summary).filter((summary) => /nope|lost/.test(summary));
}

const nope = ['Unknown step "nope"', 'Unknown handler "nope"', 'Undeclared conn3x_file "web__nope"'];

it.each<[title: string, blocks: string, ...wanted: string[]]>([
  ["assumes that a misspelt block type may be a step or a handler", `  stpe "lost" {\n${file}  }\n`, ...nope],
  [
    "does not report references to a step with two labels",
    `  step "lost" "file" {\n${file}  }\n`,
    'Unknown step "nope"',
    'Unknown handler "lost"',
    ...nope.slice(1),
  ],
  [
    "does not report references to a handler with two labels",
    `  handler "lost" "reload" {\n${file}  }\n`,
    'Unknown step "lost"',
    'Unknown step "nope"',
    ...nope.slice(1),
  ],
  [
    "assumes that a step without a label may have any name",
    `  step {\n${file}  }\n`,
    'Unknown handler "lost"',
    'Unknown handler "nope"',
  ],
  [
    "still reports unknown names when a step is declared twice",
    `  step "twice" {\n${file}  }\n  step "twice" {\n${file}  }\n`,
    'Unknown step "lost"',
    'Unknown step "nope"',
    'Unknown handler "lost"',
    'Unknown handler "nope"',
    'Undeclared conn3x_file "web__lost"',
    'Undeclared conn3x_file "web__nope"',
  ],
])("%s", (_, blocks, ...wanted) => {
  expect([...listUnknownNameErrors(blocks)].sort()).toEqual([...wanted].sort());
});

it("does not report a handler as unused if a misspelt step block may notify it", () => {
  const text = `circuit "web" {\n  hosts = { a = "10.0.0.1" }\n  stpe "s" {\n${file}    notify = [handler.h]\n  }\n  handler "h" {\n    command {\n      run = "true"\n    }\n  }\n}\n`;
  const { diagnostics } = compileFiles([new SourceFile("main.circuit.hcl", text)], {
    directory: ".",
    kinds: testKinds,
  });
  expect(diagnostics.map(({ summary }) => summary)).toEqual(['Unknown block "stpe"']);
});
