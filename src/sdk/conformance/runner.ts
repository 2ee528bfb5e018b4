/**
 * @module A minimal test runner that replaces `vitest` in `conn3x plugin test`. It lets plug-in authors run the same
 * tests as the built-in resource types without installing vitest. The assertions come from `@vitest/expect`.
 */
import { type ExpectStatic, JestAsymmetricMatchers, JestChaiExpect } from "@vitest/expect";
import * as chai from "chai";

chai.use(JestChaiExpect).use(JestAsymmetricMatchers);
// Do not truncate values in assertion messages, because failures are shown without a diff.
chai.config.truncateThreshold = 0;
export const expect = chai.expect as unknown as ExpectStatic;

type TestCallback = () => unknown;

interface TestSuite {
  readonly name: string;
  readonly before: TestCallback[];
  readonly after: TestCallback[];
  /** The nested suites and tests. A test without a body is skipped. */
  readonly members: (TestSuite | { readonly name: string; readonly body?: TestCallback })[];
}

export interface TestResult {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
  readonly why?: string;
}

const newSuite = (name: string): TestSuite => ({ name, before: [], after: [], members: [] });
let current = newSuite("");

export const beforeAll = (hook: TestCallback): void => void current.before.push(hook);
export const afterAll = (hook: TestCallback): void => void current.after.unshift(hook);

export function test(name: string, body: TestCallback): void {
  current.members.push({ name, body });
}
test.skipIf = (skips: unknown) => (skips ? (name: string) => void current.members.push({ name }) : test);

export function describe(name: string, define: () => void): void {
  const outer = current;
  current = newSuite(name);
  outer.members.push(current);
  define();
  current = outer;
}
describe.each =
  <Row extends readonly unknown[]>(rows: readonly Row[]) =>
  (name: string, define: (...row: Row) => void) => {
    for (const row of rows) describe(name.replace("%s", String(row[0])), () => define(...row));
  };

/** Runs the registered tests sequentially and yields their results. */
export async function* runTests(suite = current): AsyncGenerator<TestResult> {
  const named = (name: string) => (suite.name === "" ? name : `${suite.name}: ${name}`);
  const prepared = await attempt(named("setup"), suite.before);
  if (prepared.outcome === "failed") yield prepared;
  else
    for (const member of suite.members) {
      if ("members" in member) yield* runTests(member);
      else if (member.body === undefined) yield { name: named(member.name), outcome: "skipped" };
      else yield await attempt(named(member.name), [member.body]);
    }
  for (const hook of suite.after) {
    const cleaned = await attempt(named("cleanup"), [hook]);
    if (cleaned.outcome === "failed" && prepared.outcome === "passed") yield cleaned;
  }
}

async function attempt(name: string, bodies: readonly TestCallback[]): Promise<TestResult> {
  try {
    for (const body of bodies) await body();
    return { name, outcome: "passed" };
  } catch (error) {
    return { name, outcome: "failed", why: error instanceof Error ? error.message : String(error) };
  }
}
