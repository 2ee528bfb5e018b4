/**
 * @module Implements `conn3x plugin test`, which runs the contract tests for kinds and additional fault tests.
 * `scripts/build.mjs` bundles it separately.
 */
import { basename, resolve } from "node:path";
import { createProvider } from "../../core/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { startBlockingPlugin } from "../../plugins/program/blocking-plugin.ts";
import { launchOf, withDeclared } from "../../plugins/program/launch.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { readManifest } from "../../plugins/program/plugin-process.ts";
import { programKind } from "../../plugins/resource/program-kind.ts";
import { addKind } from "../../resources/index.ts";
import { demoStage } from "../testing/demo-stage.ts";
import { createFixture } from "../testing/fixture.ts";
import { inProcess } from "../testing/harness.ts";
import { lifecycleSuite } from "../testing/lifecycle.ts";
import { lifeCaseOf, readCases } from "./cases-file.ts";
import { killTests, messageTests, silenceTest } from "./fault-tests.ts";
import { hostStage } from "./host-stage.ts";
import { afterAll, describe, runTests, type TestResult } from "./runner.ts";
import { PluginUnderTest } from "./subject.ts";

export interface Conformance {
  /** The path of the plug-in executable. */
  readonly program: string;
  /** The path of the plug-in's `conformance.json`. */
  readonly cases: string;
  /** The number of seconds for which the idle test leaves the plug-in without a call. */
  readonly silence: number;
}

/**
 * Runs the conformance suite against a plug-in and yields each test result. Call this function only once per process.
 */
export async function* testPlugin(options: Conformance): AsyncGenerator<TestResult> {
  const name = "test cases, handshake and schema";
  try {
    await defineTests(options);
  } catch (error) {
    if (!(error instanceof PluginError)) throw error;
    return yield { name, outcome: "failed", why: error.message };
  }
  yield { name, outcome: "passed" };
  yield* runTests();
}

async function defineTests({ program, cases, silence }: Conformance): Promise<void> {
  const file = readCases(cases);
  // It is safe to show the plug-in's output, because test cases contain no secrets.
  const allowed = { ...launchOf(basename(program), resolve(program), process.env, file), showsOutput: true };
  const launch = withDeclared(allowed, (await readManifest(allowed)).variables);
  const subject = new PluginUnderTest(launch, await startBlockingPlugin(launch));
  const kind = programKind(launch.name, subject.send);
  addKind(kind);
  const rows = file.cases.map((one, i) => lifeCaseOf(kind.type, `#${i + 1}`, one));
  const stage = file.ssh === undefined ? demoStage() : hostStage(file.ssh);
  lifecycleSuite(stage, rows);
  describe("faults", () => {
    const provider = inProcess(createProvider({ sessions: createSessionPool() }));
    afterAll(provider.close);
    messageTests(subject);
    killTests(
      subject,
      createFixture(rows[0]!, stage, () => provider),
    );
  });
  await silenceTest(launch, silence);
}
