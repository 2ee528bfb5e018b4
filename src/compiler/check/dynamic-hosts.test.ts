import { expect, test } from "vitest";
import { compileText } from "../testing/marked-source.ts";

const declarations = `
data "vm" "all" {}
locals { found = data.vm.all.hosts }
`;

test.each([
  ["hosts = data.vm.all.hosts", true],
  ["hosts = { for name, host in local.found : name => host }", true],
  ["hosts = local.found\non_host_removed = null", true],
  ['hosts = local.found\non_host_removed = "destroy"', false],
  ['hosts = local.found\non_host_removed = "forget"', false],
  ["hosts = { a = data.vm.all.address }", false],
  ['hosts = { for data in ["a"] : data => data }', false],
])("with %j, on_host_removed is missing: %s", (settings, isMissing) => {
  const { diagnostics } = compileText(`${declarations}circuit "web" {\n${settings}\n}\n`);
  const errors = diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
  expect(errors).toEqual(isMissing ? ["missing-on-host-removed"] : []);
});
