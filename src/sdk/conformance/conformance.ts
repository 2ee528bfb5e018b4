/**
 * @module Implements `conn3x plugin test`, which runs the standard resource lifecycle tests against a plug-in and
 * checks how it handles failures. `scripts/build.mjs` builds this module as a separate bundle.
 */
import { basename, resolve } from "node:path";
import { createProvider } from "../../core/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { createLaunchOptions, restrictEnvironment } from "../../plugins/program/launch-options.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { readManifest } from "../../plugins/program/plugin-process.ts";
import { startBlockingPlugin } from "../../plugins/program/synchronous-plugin-client.ts";
import { createProgramKind } from "../../plugins/resource/plugin-resource-type.ts";
import { addKind } from "../../resources/index.ts";
import { useDemoHost } from "../testing/demo-test-host.ts";
import { toContractProvider } from "../testing/engine-simulator.ts";
import { createFixture } from "../testing/fixture.ts";
import { defineContractTests } from "../testing/lifecycle.ts";
import { defineIdleTest, defineKillTests, defineMessageTests } from "./fault-tests.ts";
import { PluginUnderTest } from "./plugin-under-test.ts";
import { useRemoteHost } from "./remote-host.ts";
import { afterAll, describe, runTests, type TestResult } from "./runner.ts";
import { readCases, toLifecycleCase } from "./test-cases-file.ts";

export interface ConformanceOptions {
  /** The path of the plug-in executable. */
  readonly program: string;
  /** The path of the plug-in's `conformance.json`. */
  readonly cases: string;
  /** How long the plug-in is left idle before a test checks that it still responds, in seconds. */
  readonly silence: number;
}

/**
 * Runs the conformance suite against a plug-in and yields each test result. Call this function only once per process.
 */
export async function* testPlugin(options: ConformanceOptions): AsyncGenerator<TestResult> {
  const name = "loads the test cases, completes the handshake and reads the schema";
  try {
    await defineTests(options);
  } catch (error) {
    if (!(error instanceof PluginError)) throw error;
    return yield { name, outcome: "failed", why: error.message };
  }
  yield { name, outcome: "passed" };
  yield* runTests();
}

async function defineTests({ program, cases, silence }: ConformanceOptions): Promise<void> {
  const file = readCases(cases);
  // It is safe to show the plug-in's output, because test cases contain no secrets.
  const allowed = {
    ...createLaunchOptions(basename(program), resolve(program), process.env, file),
    showsOutput: true,
  };
  const launch = restrictEnvironment(allowed, (await readManifest(allowed)).variables);
  const subject = new PluginUnderTest(launch, await startBlockingPlugin(launch));
  const kind = createProgramKind(launch.name, subject.send);
  addKind(kind);
  const rows = file.cases.map((one, i) => toLifecycleCase(kind.type, `#${i + 1}`, one));
  const stage = file.ssh === undefined ? useDemoHost() : useRemoteHost(file.ssh);
  defineContractTests(stage, rows);
  describe("faults", () => {
    const provider = toContractProvider(
      createProvider({ sessions: createSessionPool(), engine: "standalone" }),
    );
    afterAll(provider.close);
    defineMessageTests(subject);
    defineKillTests(
      subject,
      createFixture(rows[0]!, stage, () => provider),
    );
  });
  await defineIdleTest(launch, silence);
}
