/**
 * Tests that errors in variable values are reported at their source location, or name the option or environment
 * variable that set them.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let directory: string;

beforeAll(async () => {
  program = await bundleProgram();
  directory = mkdtempSync(join(tmpdir(), "conn3x-cli-variables-"));
  put("main.circuit.hcl", configuration);
}, 60_000);

afterAll(() => {
  rmSync(directory, { recursive: true });
});

const put = (name: string, text: string): void => writeFileSync(join(directory, name), text);

const configuration = `variable "size" {
  type    = number
  default = 1
  validation {
    condition     = var.size != 3
    error_message = "Not three."
  }
}
variable "list" {
  type    = list(object({ a = number }))
  default = []
}
variable "secret" {
  type      = list(string)
  default   = []
  sensitive = true
}
output "secret" {
  value     = length(var.secret, 1)
  sensitive = true
}
`;

interface JsonDiagnostic {
  readonly summary: string;
  readonly detail: string;
  readonly range?: { readonly filename: string; readonly start: { readonly line: number } };
  readonly snippet?: { readonly code: string };
}

/** The summary of an error in the configuration itself, which is reported regardless of the variable values. */
const configurationError = "Too many function arguments";

/**
 * Runs `validate`. `texts` contains every diagnostic except the configuration error, as `FILE:LINE SUMMARY: DETAIL`.
 */
async function validate(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const outcome = await program.run(["validate", "-json", ...args], { cwd: directory, env });
  const diagnostics = JSON.parse(outcome.stdout).diagnostics as readonly JsonDiagnostic[];
  return {
    all: diagnostics.map(({ summary }) => summary),
    texts: diagnostics
      .filter(({ summary }) => summary !== configurationError)
      .map(({ summary, detail, range }) =>
        [range === undefined ? "" : `${range.filename}:${range.start.line} `, summary, ": ", detail].join(""),
      ),
    json: outcome.stdout,
  };
}

describe("an invalid value", () => {
  it("is reported at the invalid element in a variables file", async () => {
    put("bad.tfvars", 'size = "x"\nlist = [\n  { a = 1 },\n  { a = "y" },\n]\n');
    expect((await validate(["-var-file=bad.tfvars"])).texts).toEqual([
      'bad.tfvars:1 Invalid value for variable "size": The value from bad.tfvars line 1 is not valid: a number is required.',
      'bad.tfvars:4 Invalid value for variable "list": The value from bad.tfvars line 2 is not valid at [1].a: a number is required.',
    ]);
  });

  it("is reported at the invalid element in a JSON variables file", async () => {
    put("bad.json", '{\n  "list": [{ "a": "y" }]\n}\n');
    expect((await validate(["-var-file=bad.json"])).texts).toEqual([
      'bad.json:2 Invalid value for variable "list": The value from bad.json line 2 is not valid at [0].a: a number is required.',
    ]);
  });

  it("is reported with the option or environment variable that set it", async () => {
    expect((await validate(["-var", "size=x"], { TF_VAR_list: '[{ a = "y" }]' })).texts).toEqual([
      'main.circuit.hcl:1 Invalid value for variable "size": The value from -var is not valid: a number is required.',
      'main.circuit.hcl:9 Invalid value for variable "list": The value from TF_VAR_list is not valid at [0].a: a number is required.',
    ]);
  });

  it.each([
    [["-var", "size=3"], {}, "-var"],
    [[], { TF_VAR_size: "3" }, "TF_VAR_size"],
    [["-var-file=three.tfvars"], {}, "three.tfvars line 2"],
  ])("is reported with its source if it fails a validation rule: %j %j", async (args, env, place) => {
    put("three.tfvars", "\nsize = 3\n");
    expect((await validate(args, env)).texts).toEqual([
      `main.circuit.hcl:5 Validation failed for variable "size": Not three.\n\nThe value was set by ${place}.`,
    ]);
  });

  it("is never shown if the variable is sensitive", async () => {
    put("secret.tfvars", 'secret = { a = "hunter2" }\n');
    const place = 'main.circuit.hcl:13 Invalid value for variable "secret"';
    const unfit = `${place}: The value from secret.tfvars line 1 is not valid: it does not match the declared type.`;
    const ofFile = await validate(["-var-file=secret.tfvars"]);
    expect(ofFile.texts).toEqual([unfit]);
    for (const text of ["[hunter2", "[hunter2]", 'hunter2("x")', "hunter2"]) {
      const ofOption = await validate(["-var", `secret=${text}`]);
      expect(ofOption.texts).toEqual([
        `${place}: The value from -var is not a valid HCL value. It is not shown because the variable is sensitive.`,
      ]);
      expect(ofOption.json).not.toContain("hunter2");
    }
    expect(ofFile.json).not.toContain("hunter2");
  });

  it("is reported for each reference and function call in a variables file", async () => {
    put("refers.tfvars", "list = [var.x, upper(y)]\n");
    const found = (await validate(["-var-file=refers.tfvars"])).texts;
    expect(found.map((text) => text.slice(0, text.indexOf(": ")))).toEqual([
      "refers.tfvars:1 Reference not allowed in variable value",
      "refers.tfvars:1 Function call not allowed in variable value",
      "refers.tfvars:1 Reference not allowed in variable value",
    ]);
  });
});

describe("an error in a variables file", () => {
  it.each([
    ["a block", "misplaced {\n}\n", ["Unexpected block in variables file"]],
    ["a value", "secret = [,]\n", ["Invalid expression"]],
    ["a line", "secret\n", ["Attribute or block expected"]],
  ])("does not hide errors in other values or in the configuration: %s", async (_, text, summaries) => {
    put("mistaken.tfvars", `${text}size = "x"\n`);
    const { all } = await validate(["-var-file=mistaken.tfvars"]);
    expect(all.toSorted()).toEqual(
      [...summaries, 'Invalid value for variable "size"', configurationError].toSorted(),
    );
  });

  it("does not hide other errors if the file is unreadable, and defaults are not validated in its place", async () => {
    const { all } = await validate(["-var-file=missing.tfvars"], { TF_VAR_size: "x" });
    expect(all).toEqual([
      "Failed to read missing.tfvars",
      'Invalid value for variable "size"',
      configurationError,
    ]);
    put(
      "strict.circuit.hcl",
      'variable "must" {\n  validation {\n    condition = var.must != ""\n    error_message = "x"\n  }\n  default = ""\n}\n',
    );
    try {
      expect((await validate(["-var-file=missing.tfvars"])).all).toEqual([
        "Failed to read missing.tfvars",
        configurationError,
      ]);
    } finally {
      rmSync(join(directory, "strict.circuit.hcl"));
    }
  });
});
