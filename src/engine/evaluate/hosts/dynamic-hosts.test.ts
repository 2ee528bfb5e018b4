import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { loadConfiguration } from "../../../compiler/index.ts";
import { providerSchema } from "../../../core/index.ts";
import { kinds } from "../../../resources/index.ts";
import { validateHosts } from "../../inspect/validate.ts";

const circuit = (settings: string) => `circuit "web" {\n${settings}\n}\n`;
const call = (name: string, settings = "") => `module "${name}" {\nsource = "./${name}"\n${settings}\n}\n`;

async function listErrors(files: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-dynamic-hosts-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const configuration = await loadConfiguration(directory, { kinds });
  const found = validateHosts({ configuration, variables: [], provider: { schema: providerSchema } });
  return [...configuration.diagnostics, ...found]
    .filter(({ severity }) => severity === "error")
    .map(({ code }) => code);
}

describe.each([
  ["conn3x_inventory", 'command = ["false"]'],
  ["other_machines", ""],
])("with the data source %s", (type, body) => {
  const source = `data "${type}" "all" {\n${body}\n}\nlocals { found = data.${type}.all.hosts }\n`;
  const errors = (isMissing: boolean) => (isMissing ? ["missing-on-host-removed"] : []);

  test.each([
    [`hosts = data.${type}.all.hosts`, true],
    ["hosts = { for name, host in local.found : name => host }", true],
    ["hosts = try(local.found, {})", true],
    ['hosts = merge({ a = "192.0.2.1" }, local.found)', true],
    ['hosts = { for name in ["a"] : name => name if can(local.found[name]) }', true],
    ["hosts = local.found\non_host_removed = null", true],
    ['hosts = local.found\non_host_removed = "destroy"', false],
    ['hosts = local.found\non_host_removed = "forget"', false],
    ["hosts = { a = local.found.a.address }", false],
    ['hosts = { for data in ["a"] : data => data }', false],
  ])("and %j, on_host_removed is missing: %s", async (settings, isMissing) => {
    expect(await listErrors({ "main.circuit.hcl": source + circuit(settings) })).toEqual(errors(isMissing));
  });

  test.each([
    ["machines = local.found", "", true],
    ["for_each = { eu = local.found }\nmachines = each.value", "", true],
    ["machines = local.found", 'on_host_removed = "destroy"', false],
    ["machines = { a = local.found.a.address }", "", false],
    [`machines = var.unset\ndepends_on = [data.${type}.all]`, "", false],
  ])(
    "and a module call with %j and %j, on_host_removed is missing: %s",
    async (inputs, choice, isMissing) => {
      const found = await listErrors({
        "main.tf": `${source}variable "unset" {}\n${call("app", inputs)}`,
        "app/main.circuit.hcl": `variable "machines" {}\n${circuit(`hosts = var.machines\n${choice}`)}`,
      });
      expect(found).toEqual(errors(isMissing));
    },
  );

  test.each([
    ["dynamic", true],
    ["literal", false],
  ])("and the module output %s, on_host_removed is missing: %s", async (output, isMissing) => {
    const found = await listErrors({
      "main.circuit.hcl": call("cloud") + circuit(`hosts = module.cloud.${output}`),
      "cloud/main.tf": `${source}output "dynamic" { value = local.found }
output "literal" { value = { a = local.found.a.address } }\n`,
    });
    expect(found).toEqual(errors(isMissing));
  });

  test("accepts names from a variable that has no value", async () => {
    const text = `${source}variable "machines" {}\n${circuit("hosts = var.machines")}`;
    expect(await listErrors({ "main.circuit.hcl": text })).toEqual([]);
  });
});
