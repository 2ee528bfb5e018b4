/** @module The public interface of `conn3x test`, which tests a circuit module on mock, container or existing hosts. */
export type {
  Leftovers,
  RunResult,
  SuiteResult,
  TestReporter,
  TestStatus,
} from "./results.ts";
export { runTests } from "./run-tests.ts";
export { parseTestFile, type TestBodySchema, testBodySchemas } from "./parse-test-file.ts";
export { testFileSuffix } from "./test-file.ts";
