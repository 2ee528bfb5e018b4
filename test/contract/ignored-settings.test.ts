/**
 * Tests externally managed settings against an in-process demo host. Cases that change a file's owner or group are
 * skipped unless the tests run as root.
 */

import { expect, test } from "vitest";
import { providerSchema } from "../../src/core/create-provider.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { ignorableSettings } from "../../src/values/schema/attribute-flags.ts";
import { demoUnits, webService } from "./demo-units.ts";
import { ownershipCases } from "./kinds.ts";
import { ownershipSuite } from "./ownership-suite.ts";

const stage = useDemoHost({ units: demoUnits, clear: [`run/units/${webService}.service`] });

test("has a case for every setting that drift.ignore accepts", () => {
  const able = [...providerSchema.resources]
    .filter(([, { blocks }]) => blocks.drift !== undefined)
    .flatMap(([type, schema]) => ignorableSettings(schema).map((setting) => `${type}.${setting}`));
  expect(ownershipCases.map(({ type, setting }) => `${type}.${setting}`).sort()).toEqual(able.sort());
});

const isRoot = process.getuid?.() === 0;

ownershipSuite(
  stage,
  ownershipCases.filter(({ lab, needsRoot }) => lab !== true && (isRoot || needsRoot !== true)),
  true,
);
