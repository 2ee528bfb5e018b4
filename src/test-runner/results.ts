/** @module The results of tests, and the interface through which they are reported. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Plan } from "../engine/index.ts";

/** As in OpenTofu, `fail` means that a check was false, and `error` that the run could not be completed. */
export type TestStatus = "pass" | "fail" | "error" | "skip";

export interface RunResult {
  readonly name: string;
  readonly status: TestStatus;
  readonly seconds: number;
  readonly diagnostics: readonly Diagnostic[];
  /** The plan of the run, if it has one. */
  readonly plan?: Plan | undefined;
  /** The plan after the apply, if it should have been empty but has changes. */
  readonly secondPlan?: Plan | undefined;
}

/** The objects that a host has after the destroy, and did not have before the first run. */
export interface Leftovers {
  readonly host: string;
  /** The outermost new paths. Those that a remaining package owns are omitted. */
  readonly files: readonly string[];
  readonly packages: readonly string[];
  /** The units that are enabled or running. */
  readonly units: readonly string[];
  /** The users and groups, as `user NAME` or `group NAME`. */
  readonly accounts: readonly string[];
}

/** A host that `-keep` has left running. */
export interface KeptHost {
  readonly host: string;
  /** The shell command that opens a shell on the host. */
  readonly enter: string;
  /** The shell command that removes the host. */
  readonly remove: string;
}

export interface FileResult {
  /** The path of the test file, relative to the module. */
  readonly path: string;
  readonly status: TestStatus;
  readonly seconds: number;
  readonly runs: readonly RunResult[];
  /** The problems outside the runs, such as a missing image or a failed destroy. */
  readonly diagnostics: readonly Diagnostic[];
  /** One entry for each host on which something remains. */
  readonly leftovers: readonly Leftovers[];
  readonly kept: readonly KeptHost[];
}

export interface SuiteResult {
  readonly status: TestStatus;
  readonly files: readonly FileResult[];
  /** The errors that prevented all tests, such as an invalid test file. */
  readonly diagnostics: readonly Diagnostic[];
  /** The steps that no run enabled and the handlers that no run notified, as `step.NAME` or `handler.NAME`. */
  readonly unexercised: readonly string[];
}

/** Receives the progress of the tests. Files run one after another. */
export interface TestReporter {
  /** Is called once, with the names of the runs in each file. */
  found(files: ReadonlyMap<string, readonly string[]>): void;
  fileStarted(path: string): void;
  runEnded(path: string, result: RunResult): void;
  /** Is called before the objects of a file are destroyed, if it has applied any. */
  tearingDown(path: string): void;
  fileEnded(result: FileResult): void;
}
