/** Tests that applies keep the content that Conn3x did not write, for the kinds that work in a local directory. */
import { dirname } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { kinds } from "../../src/resources/index.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { classifiedKinds, contentCases } from "./foreign-content/content-cases.ts";
import { contentSuite, defineLossControl } from "./foreign-content/content-suite.ts";

const demoHost = useDemoHost();
let store: string;
beforeAll(async () => {
  store = `${dirname(await demoHost().makeRoot())}/conn3x-copies`;
});
const stage = () => ({ ...demoHost(), directories: [], store });

test("every kind has a case, or a reason for having none", () => {
  expect(classifiedKinds.map((name) => `conn3x_${name}`).sort()).toEqual([...kinds.keys()].sort());
});

defineLossControl(stage);
contentSuite(
  stage,
  contentCases.filter(({ needsLab, needsEngines }) => !needsLab && !needsEngines),
);
