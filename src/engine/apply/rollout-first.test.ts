import { expect, test } from "vitest";
import { memoryProject, thingStep } from "../testing/memory-project.ts";

test.each([
  ['["canry"]', "Unknown host or group canry: Did you mean canary?"],
  ['["a[10-12]"]', "not a range of numbers"],
  ['"canary"', "must be a list of host names, group names or patterns"],
  ['["!canary"]', "! and & are not allowed"],
  ["[null]", "must be a list of host names, group names or patterns"],
  ['[sensitive("canary")]', "This setting cannot be sensitive"],
])("rejects first = %s", async (first, expected) => {
  const project = memoryProject(["a"]);
  const hosts = 'hosts = { a = { address = "a", groups = ["canary"] } }';
  project.write(`circuit "c" {\n${hosts}\nrollout {\nfirst = ${first}\n}\n${thingStep("x")}}\n`);
  expect((await project.apply("one")).problems).toEqual([expect.stringContaining(expected)]);
});
