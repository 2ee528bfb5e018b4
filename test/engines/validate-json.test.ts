/**
 * Checks that `validate -json` has the same fields as a real engine's output, and reports errors at the same locations.
 */
import { describe, expect, it } from "vitest";
import { providerSource } from "../../src/compiler/source/provider-requirement.ts";
import { compileFiles } from "../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { type ValidateJson, validateJson } from "../../src/diagnostics/json.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { validateConfiguration } from "../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { kinds } from "../../src/resources/index.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const versions = `terraform {\n  required_providers {\n    conn3x = {\n      source = "${providerSource}"\n    }\n  }\n}\n`;

const ephemeral = 'variable "e" {\n  default   = "s"\n  ephemeral = true\n}\n';

/** Configurations with exactly one error each, by test label. */
const invalidConfigurations: Readonly<Record<string, string>> = {
  "an unknown argument": 'output "o" {\n  value = 1\n  valu  = 3\n}\n',
  "a default of the wrong type": 'variable "ü" {\n  type    = number\n  default = "mäny"\n}\n',
  "an undefined reference after multi-byte characters": 'locals {\n  ünï = "é 👩‍👩‍👧 ${local.nope} x"\n}\n',
  "an unknown setting": `${versions}resource "conn3x_directory" "a" {\n  path = "/x"\n  mod  = "0755"\n}\n`,
  "an ephemeral value in an output": `${ephemeral}output "o" {\n  value = "x${"$"}{var.e}"\n}\n`,
  "an ephemeral value that is stored": `${versions}${ephemeral}resource "conn3x_directory" "a" {\n  path = "/x"\n  mode = local.m\n}\nlocals {\n  m = var.e\n}\n`,
  "an ephemeral value in count": `${versions}${ephemeral}resource "conn3x_directory" "a" {\n  count = length(var.e)\n  path  = "/x"\n}\n`,
  "an ephemeral value in for_each": `${versions}${ephemeral}resource "conn3x_directory" "a" {\n  for_each = toset([var.e])\n  path     = "/x"\n}\n`,
  "Windows line endings": 'output "o" {\r\n  value = var.missing\r\n}\r\n',
};

function validateEmbedded(text: string): ValidateJson {
  const configuration = compileFiles([new SourceFile("main.tf", text)], { directory: ".", kinds });
  const provider = createProvider({ sessions: createSessionPool() });
  const beyond = validateConfiguration({ configuration, provider, variables: [] });
  return validateJson([...configuration.diagnostics, ...beyond]);
}

const withoutMessages = ({ diagnostics, ...rest }: ValidateJson) => ({
  ...rest,
  warning_count: 0,
  // Warnings are ignored because the engine warns about the provider's development override.
  diagnostics: diagnostics
    .filter(({ severity }) => severity === "error")
    // Engines add the values of the expression to the snippet, so those are ignored.
    .map(({ severity, range, snippet }) => ({ severity, range, snippet: { ...snippet, values: [] } })),
});

const engines = findEngines();

describe.each(withTitles(engines))("%s", (_, engine) => {
  const open = providerWorkspaces();

  it.each(Object.entries(invalidConfigurations))(
    "reports the same location as Conn3x for %s",
    async (_, text) => {
      const workspace = open(engine, { "main.tf": text });
      const { stdout } = await workspace.run(["validate", "-json"]);
      expect(withoutMessages(validateEmbedded(text))).toEqual(
        withoutMessages(JSON.parse(stdout) as ValidateJson),
      );
    },
  );
});
