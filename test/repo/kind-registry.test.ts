import { expect, test } from "vitest";
import { dataSources, kinds } from "../../src/resources/index.ts";
import { maintenanceRecordType } from "../../src/revision/handlers/maintenance-action.ts";

test("registers each kind and data source under its own type", () => {
  expect([...kinds, ...dataSources].filter(([type, entry]) => entry.type !== type)).toEqual([]);
  expect(kinds.has(maintenanceRecordType)).toBe(true);
});
