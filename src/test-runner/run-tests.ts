/** @module Runs the test files of a module: it starts the hosts of each file, executes its runs, and cleans up. */
import { type Diagnostic, errorDiagnostic, hasErrors, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import type { VariableInput } from "../engine/index.ts";
import { mergeLoginSettings } from "../host/login/index.ts";
import { createSessionPool, HostError, resolveLogin, type SessionPoolOptions } from "../host/ssh/index.ts";
import { Coverage } from "./coverage.ts";
import { FileRunner } from "./file-runner.ts";
import { findLeftovers, takeSnapshot } from "./hosts/leftovers.ts";
import { type StartedHosts, startHosts } from "./hosts/test-hosts.ts";
import { loadTestFiles } from "./load-test-files.ts";
import type {
  FileResult,
  KeptHost,
  Leftovers,
  RunResult,
  SuiteResult,
  TestReporter,
  TestStatus,
} from "./results.ts";
import { toDiagnostics } from "./test-failure.ts";
import type { TestFile } from "./test-file.ts";
import { createFileScope } from "./test-scope.ts";
import type { TestConnections } from "./test-state.ts";

export interface TestOptions {
  /** The paths of the test files to run. If it is empty, all files run. */
  readonly filter: readonly string[];
  /** The values for the `variable` blocks of the test files, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  /** Whether to leave the hosts as the last run has left them. */
  readonly keep: boolean;
  readonly pool: SessionPoolOptions;
  /** Skips the remaining runs. The hosts are still cleaned up. */
  readonly signal: AbortSignal;
  /** Abandons the running operations and the destroy. Containers are still removed. */
  readonly forceSignal: AbortSignal;
}

/** Runs the tests of the module in the working directory. It uses no stored state, history or backend. */
export async function runTests(options: TestOptions, reporter: TestReporter): Promise<SuiteResult> {
  const { tests, diagnostics: loadErrors } = await loadTestFiles(options.filter);
  const diagnostics = loadErrors.length > 0 ? loadErrors : checkVariableNames(tests, options.variables);
  if (hasErrors(diagnostics)) return { status: "error", files: [], diagnostics, unexercised: [] };
  reporter.found(new Map(tests.map(({ file, runs }) => [file.name, runs.map(({ name }) => name)])));
  const coverage = new Coverage();
  const files: FileResult[] = [];
  for (const test of tests) {
    reporter.fileStarted(test.file.name);
    files.push(await runFile(test, options, reporter, coverage));
    reporter.fileEnded(files.at(-1)!);
  }
  const status = options.signal.aborted ? "error" : combineStatuses(files);
  // After an error, the list would include the steps of the skipped runs.
  return { status, files, diagnostics, unexercised: status === "error" ? [] : coverage.listUnexercised() };
}

async function runFile(
  test: TestFile,
  options: TestOptions,
  reporter: TestReporter,
  coverage: Coverage,
): Promise<FileResult> {
  const { signal, forceSignal, keep } = options;
  const [path, start] = [test.file.name, performance.now()];
  const runs: RunResult[] = [];
  const diagnostics: Diagnostic[] = [];
  let leftovers: readonly Leftovers[] = [];
  let kept: readonly KeptHost[] = [];
  let started: StartedHosts | undefined;
  const sessions = createSessionPool(options.pool);
  const abandon = () => void sessions.close();
  forceSignal.addEventListener("abort", abandon);
  const record = (result: RunResult): void => {
    runs.push(result);
    reporter.runEnded(path, result);
  };
  const skipRemainingRuns = (): void => {
    for (const { name } of test.runs.slice(runs.length))
      record({ name, status: "skip", seconds: 0, diagnostics: [] });
  };
  try {
    const scope = await createFileScope(test, options.variables);
    started = signal.aborted ? undefined : await startHosts(test.hosts, scope, signal);
    const connections = { hosts: started?.hosts ?? [], sessions, signal };
    const applies = !keep && test.runs.some(({ command }) => command === "apply");
    const listLeftovers = applies ? await watchHosts(connections) : undefined;
    const runner = new FileRunner(test, scope, connections, coverage);
    for (const run of test.runs) {
      if (signal.aborted || runs.at(-1)?.status === "error") break;
      const runStart = performance.now();
      const result = await runner.run(run);
      // An interrupted apply leaves steps undone, so its checks mean nothing.
      const outcome = signal.aborted ? ({ status: "skip", diagnostics: [] } as const) : result;
      record({ name: run.name, ...outcome, seconds: secondsSince(runStart) });
    }
    skipRemainingRuns();
    const hasExistingHost = test.hosts.some(({ type }) => type === "existing");
    if (runner.hasApplied && !keep && (!signal.aborted || hasExistingHost)) {
      reporter.tearingDown(path);
      diagnostics.push(...(await runner.destroy(forceSignal)));
      leftovers = (await listLeftovers?.((warning) => diagnostics.push(warning))) ?? [];
    }
  } catch (error) {
    diagnostics.push(...toDiagnostics(error));
  } finally {
    forceSignal.removeEventListener("abort", abandon);
    await sessions.close();
    if (keep) kept = started?.keep() ?? [];
    else diagnostics.push(...((await started?.remove()) ?? []));
  }
  skipRemainingRuns();
  const status = hasErrors(diagnostics) ? "error" : combineStatuses(runs);
  return { path, status, seconds: secondsSince(start), runs, diagnostics, leftovers, kept };
}

/** Records the objects on the real hosts, and returns a function that lists those that have been added since. */
async function watchHosts({ hosts, sessions }: TestConnections) {
  const watched = await Promise.all(
    hosts.map(async ({ name, type, entry }) => {
      const login = type === "mock" ? undefined : mergeLoginSettings(entry);
      if (login === undefined || "problem" in login) return [];
      const session = sessions.session(resolveLogin(login));
      // The first run reports a host that cannot be reached.
      return takeSnapshot(session).then((before) => [{ name, session, before }], ignoreHostError);
    }),
  );
  return async (warn: (warning: Diagnostic) => void): Promise<readonly Leftovers[]> => {
    const lists = watched.flat().map(({ name, session, before }) =>
      findLeftovers(name, session, before).catch((error: unknown) => {
        if (!(error instanceof HostError)) throw error;
        warn(
          warningDiagnostic("host-read-failed", "Failed to list the remaining objects", `${error.message}.`, {
            host: name,
          }),
        );
        return undefined;
      }),
    );
    return (await Promise.all(lists)).filter((one) => one !== undefined);
  };
}

function ignoreHostError(error: unknown): never[] {
  if (error instanceof HostError) return [];
  throw error;
}

/** A misspelt `-var` would otherwise go unnoticed. Files and the environment may also serve other commands. */
function checkVariableNames(
  tests: readonly TestFile[],
  variables: readonly VariableInput[],
): readonly Diagnostic[] {
  const declared = tests.flatMap(({ inputs }) => inputs.map(({ labels }) => labels[0]!.value));
  return variables
    .filter(({ name, source }) => source === "-var" && !declared.includes(name))
    .map(({ name }) =>
      errorDiagnostic(
        "undeclared-variable",
        `Undeclared variable "${name}"`,
        `No test file declares it. Add variable "${name}" {} to a test file, and pass var.${name} to the module in a variables block.`,
      ),
    );
}

const combineStatuses = (parts: readonly { readonly status: TestStatus }[]): TestStatus =>
  (["error", "fail", "pass"] as const).find((status) => parts.some((one) => one.status === status)) ?? "skip";

const secondsSince = (start: number): number => (performance.now() - start) / 1000;
