import { expect, test } from "vitest";
import { withDefaults } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, observeObject } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { customFactsKind as kind } from "./custom-facts.ts";

const object = testObject(kind, {
  read: "cat /etc/site.json",
  secret_environment: { TOKEN: "hunter2hunter2" },
});

const read = (stdout: string, status = "0", stderr = "") =>
  kind.read.query.parse(encodeResponse({ stdout, status, stderr }), [
    kind.read.query.subject(withDefaults(kind, object)),
  ])[0]!;

test("decodes the JSON that the script prints", () => {
  const facts = { rack: 12, roles: ["db"], spare: null };
  expect(read('{"rack": 12, "roles": ["db"], "spare": null}\n')).toEqual({ state: "present", facts });
  expect(observeObject(kind, object, facts)).toEqual({ ...object, facts });
});

test("masks secrets in keys and values", () => {
  expect(read('{"hunter2hunter2": "Bearer hunter2hunter2"}')).toEqual({
    state: "present",
    facts: { "(secret)": "Bearer (secret)" },
  });
});

test.each([
  ["prints something other than JSON", "rack=12", "0"],
  ["prints nothing", "", "0"],
  ["fails", "{}", "1"],
])("fails the apply instead of storing empty facts if the script %s", (_, stdout, status) => {
  expect(buildApplyOperations(kind, { object, found: read(stdout, status) })).toMatchObject([
    { do: "refuse" },
  ]);
});
