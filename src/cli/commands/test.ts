/** @module Implements `conn3x test`, which runs the tests of the module in the working directory. */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { writeFileSync } from "../../platform/files/write.ts";
import { runTests, type SuiteResult } from "../../test-runner/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { HostConnectionOption } from "../command-line/shared-options.ts";
import { collectVariables } from "../configuration/variables.ts";
import { openJsonView } from "../module-tests/json-view.ts";
import { formatJunitXml } from "../module-tests/junit-xml.ts";
import type { TestView } from "../module-tests/test-view.ts";
import { createTextView } from "../module-tests/text-view.ts";
import { createWarningHandler } from "../ssh-sessions.ts";
import { isLogProblem, openHostLog } from "../terminal/host-log.ts";
import { listenForInterrupts } from "../terminal/interrupts.ts";
import { isPromptError, promptForSecrets } from "../terminal/secret-prompts.ts";

type TestOption =
  | HostConnectionOption
  | RepeatableOptionSpec<"filter">
  | SingleValueOptionSpec<"junit-xml">
  | BooleanOptionSpec<"verbose" | "json" | "keep">;

export async function runTest(context: CommandContext<TestOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const view = (options.flag("json") ? openJsonView : createTextView)(terminal, options.flag("verbose"));
  const result = await runSuite(context, view);
  const path = options.value("junit-xml");
  const problems = path === undefined ? [] : writeJunitXml(path, result);
  view.report(problems);
  view.suiteEnded(result);
  return result.status === "pass" && problems.length === 0 ? 0 : 1;
}

async function runSuite(
  { terminal, options }: CommandContext<TestOption>,
  view: TestView,
): Promise<SuiteResult> {
  const { inputs, diagnostics } = collectVariables(".", process.env, options.lists);
  if (hasErrors(diagnostics)) return createFailedResult(diagnostics);
  view.report(diagnostics);
  const secrets = await promptForSecrets(options);
  if (isPromptError(secrets)) return createFailedResult([secrets]);
  const log = openHostLog(options, { report: view.report, err: terminal.err, hidesCommands: false });
  if (isLogProblem(log)) return createFailedResult([log]);
  const forceStop = new AbortController();
  using interrupts = listenForInterrupts(terminal, async () => forceStop.abort());
  interrupts.enter("acting");
  return await runTests(
    {
      filter: options.list("filter"),
      variables: inputs,
      keep: options.flag("keep"),
      pool: { ...createWarningHandler(view.report), ...secrets, ...log },
      signal: interrupts.signal,
      forceSignal: forceStop.signal,
    },
    view,
  );
}

const createFailedResult = (diagnostics: readonly Diagnostic[]): SuiteResult => ({
  status: "error",
  files: [],
  diagnostics,
  unexercised: [],
});

function writeJunitXml(path: string, result: SuiteResult): readonly Diagnostic[] {
  const text = formatJunitXml(result);
  try {
    writeFileSync(path, text);
    return [];
  } catch (error) {
    const detail = `Could not write ${path}: ${systemErrorSentence(error)}`;
    return [errorDiagnostic("file-write-failed", "Failed to write file", detail)];
  }
}
