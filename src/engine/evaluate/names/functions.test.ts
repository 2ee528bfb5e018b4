import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { inventoriesFolder } from "../../../host/inventory/testing/captured-inventories.ts";
import { memoryProject } from "../../testing/memory-project.ts";

const undecrypted =
  "host_vars/a:1: decryption failed. Either vault_password is wrong or the encrypted data is corrupt";
const hidden = "the reason is not shown";

test.each([
  ['"hosts", { vault_password = sensitive("hunter2") }', undecrypted],
  ['"hosts", tomap({ vault_password = sensitive("hunter2") })', undecrypted],
  [
    '"hosts", { vault_password = sensitive("fixture") }',
    "group_vars/all:1: ansible_port must be a whole number",
  ],
  ['sensitive("hunter2"), { vault_password = sensitive("fixture") }', hidden],
  ['"hosts", { playbook_dir = sensitive("hunter2") }', hidden],
  ['"hosts", sensitive({ hunter2 = 1 })', hidden],
])("ansible_inventory(%s) fails with: %s", async (args, expected) => {
  const project = memoryProject([]);
  project.write("a", "hosts");
  project.write(readFileSync(join(inventoriesFolder, "vaulted-value.yml"), "utf8"), "host_vars/a");
  project.write("ansible_port: '{{ token }}'", "group_vars/all");
  project.write(`locals {\ninventory = provider::conn3x::ansible_inventory(${args})\n}\n`);
  const { problems } = await project.apply("one");
  expect(problems).toEqual([expect.stringContaining(expected)]);
  expect(problems.join()).not.toMatch(/hunter2|fixture|from-a-value/);
});
