/** Checks the record of `test/fixtures/jinja-inventory` against Ansible. Set `RECORD=1` to update the record. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { InventoryFiles } from "../../src/host/inventory/ansible/inventory-files.ts";
import { inventoriesFolder } from "../../src/host/inventory/testing/captured-inventories.ts";
import {
  jinjaInventory,
  readRecordedValues,
  recordedValuesFile,
} from "../../src/host/inventory/testing/jinja-inventory.ts";
import { dumpAnsibleVariables } from "./ansible-variables.ts";
import { findTestProgram } from "./programs.ts";

const program = findTestProgram("ansible-playbook");

test.skipIf(!program)("Ansible evaluates the inventory as recorded", { timeout: 180_000 }, () => {
  const files = new InventoryFiles(jinjaInventory, inventoriesFolder, { vaultPassword: "fixture" });
  const [hosts, groups] = [[...files.inventory.hosts.values()], [...files.inventory.groups.values()]];
  const names = [
    ...[...hosts, ...groups].flatMap(({ variables }) => [...variables]),
    ...files.variables("group_vars", groups),
    ...files.variables("host_vars", hosts),
  ].map(([name]) => name);
  const args = ["-i", jinjaInventory, "--vault-password-file", join(inventoriesFolder, "vault-password")];
  const values = dumpAnsibleVariables(program!, args, [...new Set(names)]);
  if (process.env.RECORD === "1") writeFileSync(recordedValuesFile, `${JSON.stringify(values, null, 2)}\n`);
  expect(values).toEqual(readRecordedValues());
});
