/** @module The public interface of `conn3x test`, which tests a circuit module on mock, container or existing hosts. */
export type {
  FileResult,
  KeptHost,
  Leftovers,
  RunResult,
  SuiteResult,
  TestReporter,
  TestStatus,
} from "./results.ts";
export { runTests, type TestOptions } from "./run-tests.ts";
export { testFileSuffix } from "./test-file.ts";
