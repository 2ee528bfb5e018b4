/** @module Locates the inventory in `test/fixtures/jinja-inventory`, and the values that Ansible reported for it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const jinjaInventory = join(
  import.meta.dirname,
  "../../../../test/fixtures/jinja-inventory/hosts.ini",
);

export const recordedValuesFile = join(jinjaInventory, "../recorded.json");

/** Returns the output of Ansible's `to_json` filter for each host and variable. */
export const readRecordedValues = (): Record<string, Record<string, string>> =>
  JSON.parse(readFileSync(recordedValuesFile, "utf8"));
