/** Tests where ephemeral values are allowed. They must not appear in stored values, instance keys or messages. */
import { describe, expect, it } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";

const variable = 'variable "e" {\n  type      = string\n  ephemeral = true\n}\n';
const circuit = (body: string, more = ""): string =>
  `${variable}${more}circuit "web" {\n  hosts = { web1 = "10.0.1.5" }\n  ${body}\n}\n`;
const file = (settings: string): string =>
  `step "a" {\n    file {\n      path = "/a"\n      ${settings}\n    }\n  }`;

/** Validates a configuration and returns each diagnostic as `SUMMARY | UNDERLINED SOURCE`. */
function validate(text: string, value: string | undefined = "s3cret"): readonly string[] {
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  const provider = createProvider({ sessions: createSessionPool() });
  const variables = value === undefined ? [] : [{ name: "e", text: value, source: "-var" }];
  const found = [
    ...configuration.diagnostics,
    ...validateConfiguration({ configuration, provider, variables }),
  ];
  for (const { detail } of found) expect(detail).not.toContain("s3cret");
  return found.map(
    ({ summary, range }) => `${summary} | ${range?.file.text.slice(range.start, range.end) ?? ""}`,
  );
}

describe("an ephemeral value is allowed", () => {
  it.each([
    ["in secret_content", circuit(file('secret_content = "<${var.e}>"'))],
    ["in local values", circuit(file("secret_content = local.x.y"), "locals {\n  x = { y = var.e }\n}\n")],
    [
      "in a login secret of a circuit",
      circuit(`ssh {\n    password = var.e\n  }\n  ${file('content = "x"')}`),
    ],
    [
      "in a login secret of a host",
      `${variable}circuit "web" {\n  hosts = { web1 = { address = "10.0.1.5", password = var.e } }\n  ${file('content = "x"')}\n}\n`,
    ],
    [
      "in the provider's configuration",
      circuit(file('content = "x"'), 'provider "conn3x" {\n  ssh {\n    user = var.e\n  }\n}\n'),
    ],
    [
      "in a stored setting through ephemeralasnull()",
      circuit(file('content = "x"\n      validate = ephemeralasnull(var.e)')),
    ],
    [
      "in a validation condition",
      `variable "e" {\n  type      = string\n  ephemeral = true\n  validation {\n    condition     = var.e != ""\n    error_message = "Empty."\n  }\n}\n${circuit(file('content = "x"')).replace(variable, "")}`,
    ],
  ])("%s", (_, text) => {
    expect(validate(text)).toEqual([]);
    expect(validate(text, undefined)).toEqual([]);
  });
});

describe("an ephemeral value is rejected", () => {
  const refused = (underlined: string): readonly string[] => [`Ephemeral value not allowed | ${underlined}`];
  it.each([
    ["in a stored setting", circuit(file("content = var.e")), "var.e"],
    [
      "in part of a stored setting",
      circuit(file('content = "<${local.x}>"'), "locals {\n  x = var.e\n}\n"),
      '"<${local.x}>"',
    ],
    [
      "in a login setting that is not a secret",
      circuit(`ssh {\n    user = var.e\n  }\n  ${file('content = "x"')}`),
      "var.e",
    ],
    ["in an output", `${circuit(file('content = "x"'))}output "o" {\n  value = [var.e]\n}\n`, "[var.e]"],
    [
      "in a root output that is declared ephemeral",
      `${circuit(file('content = "x"'))}output "o" {\n  value     = 1\n  ephemeral = true\n}\n`,
      "1",
    ],
    [
      "in for_each keys",
      circuit(
        `step "a" {\n    for_each = toset([var.e])\n    file {\n      path    = "/a"\n      content = "x"\n    }\n  }`,
      ),
      undefined,
    ],
    [
      "in count",
      `${variable}resource "conn3x_file" "a" {\n  count   = length(var.e)\n  path    = "/a"\n  content = "x"\n  ssh = {\n    address = "a"\n  }\n}\n`,
      "length(var.e)",
    ],
  ])("%s", (_, text, underlined) => {
    const found = validate(text);
    if (underlined !== undefined) expect(found).toEqual(refused(underlined));
    else expect(found.map((one) => one.split(" | ")[0])).toEqual(["Ephemeral value not allowed"]);
  });
});

it("hides a validation message that contains an ephemeral value", () => {
  const text = circuit(file('content = "x"')).replace(
    "ephemeral = true\n",
    'ephemeral = true\n  validation {\n    condition     = var.e == ""\n    error_message = "No ${var.e}."\n  }\n',
  );
  expect(validate(text).map((one) => one.split(" | ")[0])).toEqual(['Validation failed for variable "e"']);
});
