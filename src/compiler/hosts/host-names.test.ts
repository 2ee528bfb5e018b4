import { expect, test } from "vitest";
import { printBody } from "../../lang/hcl/print/print.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { compileText } from "../testing/marked-source.ts";

const declarations = `
variable "names" {}
resource "vm" "keyed" { for_each = var.names }
resource "vm" "counted" { count = 2 }
resource "ip" "chained" { for_each = vm.keyed }
data "vm" "all" {}
locals { hosts = { a = vm.counted[0].ip } }
`;

test.for([
  ["{ for k, m in vm.keyed : k => m.ip }", "{ for k, m in var.names : k => null }"],
  ['{ for k, m in ip.chained : k => m.ip if k != "a" }', '{ for k, m in var.names : k => null if k != "a" }'],
  ["{ for i, m in vm.counted : i => m.ip }", "{ for i, m in range(2) : i => null }"],
  ["{ for n in var.names : n => vm.keyed[n].ip }", "{ for n in var.names : n => null }"],
  ["local.hosts", "{ for name, _ in { a = null } : name => null }"],
  ["data.vm.all.hosts", "{ for name, _ in data.vm.all.hosts : name => null }"],
  ["{ for m in vm.keyed : m.name => m.ip }", "null"],
  ["{ for k, m in vm.keyed : k => m.ip if m.running }", "null"],
  ["merge(local.hosts, vm.counted[0].peers)", "null"],
])("lists the hosts %s as %s", ([hosts, expected]) => {
  const { providerSettings } = compileText(
    `${declarations}circuit "web" {\nhosts = ${hosts}\non_host_removed = "forget"\n}\n`,
  );
  const setting = providerSettings.find(({ name }) => name === "circuit_hosts")!;
  expect(printBody(buildAt(setting).body([setting])).replace(/\s+/g, " ")).toContain(`web = ${expected}`);
});
