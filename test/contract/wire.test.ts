/** Runs the contract suite against the bundled provider process over the plugin protocol. */

import { readFileSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { defineContractTests } from "../../src/sdk/testing/lifecycle.ts";
import { demoUnits } from "./demo-units.ts";
import { lifecycleCases } from "./kinds.ts";
import { openWireProvider } from "./wire-provider.ts";

// Each kind starts its own provider process, which takes time.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

let bundled: Awaited<ReturnType<typeof bundleProvider>>;
beforeAll(async () => {
  bundled = await bundleProvider("provider/main.ts");
});
afterAll(() => rmSync(bundled.directory, { recursive: true, force: true }));

// One wider character doubles the memory of the source. esbuild escapes them, except in regular expressions.
test("the provider's source is ASCII", () => {
  expect(readFileSync(bundled.program, "utf8").match(/\P{ASCII}.{0,40}/gu)).toBeNull();
});

// Every case also runs in-process. All kinds share the protocol, so the other kinds only check the encoding of their values.
defineContractTests(useDemoHost({ units: demoUnits }), lifecycleCases, {
  open: () => openWireProvider(bundled.program),
  isRepeated: ({ type }) => !/^conn3x_(file|line|command)$/.test(type),
});
