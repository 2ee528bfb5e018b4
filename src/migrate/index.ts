/**
 * @module Translates an Ansible playbook or role into a configuration. Only `conn3x migrate ansible` loads this layer, from
 * a bundle of its own. `docs/dev/migrate.md` describes the design.
 */
import { basename, dirname, join, resolve } from "node:path";
import { OutputDirectory, OutputDirectoryError } from "../platform/files/output-directory.ts";
import { isInside, resolvePath } from "../platform/files/resolve-path.ts";
import type { Decisions } from "./frame.ts";
import { keepPlaybook } from "./keep/keep-playbook.ts";
import { ExpansionError, MigrationError } from "./migration-error.ts";
import { findTasksAt, printDirectory } from "./output/print-directory.ts";
import { Project, type ProjectOptions } from "./project/project.ts";
import { findRealPath } from "./project/project-files.ts";
import { formatMarkdownReport, formatTerminalReport, reportFile } from "./report/format-report.ts";
import { type Translation, type TranslationOptions, translateProject } from "./translate-project.ts";

export type { HclEvaluator } from "./project/inventory-summary.ts";

/** An error that the validation has found in the output. */
export interface OutputError {
  /** The path inside the validated directory. */
  readonly file: string | undefined;
  readonly line: number;
  readonly message: string;
}

export interface MigrationOptions extends ProjectOptions, TranslationOptions {
  /** Validates a directory. It calls `checkRead` before each read, which throws to refuse the path. */
  readonly validate: (
    directory: string,
    checkRead: (path: string) => void,
  ) => Promise<readonly OutputError[]>;
  /** The width of the terminal in columns. */
  readonly width: number;
}

export type MigrationResult =
  | {
      readonly report: string;
      /** For a kept playbook, the number of kinds of constructs that need a review. */
      readonly manualTasks: number;
      readonly placeholders: number;
      readonly isValid: boolean;
    }
  | { readonly error: string };

const printCircuits = ({ circuits }: Translation, isForCheck: boolean) =>
  new Map([...circuits].map(([path, content]) => [path, printDirectory(content, isForCheck)]));

/** Prepares an error for the report, which must not name the staging directory. */
const toOneLine = (text: string, { staging }: OutputDirectory): string =>
  text.replaceAll(staging, ".").replace(/\s+/g, " ");

/** The number of validations. An error can hide others, so one is not always enough. */
const maximumChecks = 8;

/** Translates a project, and writes the result with its report. Nothing is written if the result has an `error`. */
export async function migrateAnsible(given: MigrationOptions): Promise<MigrationResult> {
  const out = resolve(given.out);
  const options = { ...given, out: join(findRealPath(dirname(out)) ?? dirname(out), basename(out)) };
  let output: OutputDirectory | undefined;
  try {
    output = new OutputDirectory(options.out);
    const project = new Project(options);
    if (options.keepsPlaybook) {
      const { texts, report, findings } = keepPlaybook(project, options);
      output.stage(texts, new Map());
      output.commit();
      return { report, manualTasks: findings, placeholders: 0, isValid: true };
    }
    const { translation, errors } = await translateUntilValid(project, options, output);
    const { outcomes } = translation;
    for (const { file, message } of errors)
      outcomes.notes.add(`conn3x validate reports an error${file ? ` in ${file}` : ""}. ${message}`);
    output.stage(
      printCircuits(translation, false).set(reportFile, formatMarkdownReport(outcomes)),
      translation.copies,
    );
    output.commit();
    const manualTasks = outcomes.all.filter(({ status }) => status === "manual").length;
    return {
      report: formatTerminalReport(outcomes, options.width),
      manualTasks,
      placeholders: outcomes.placeholders.size,
      isValid: errors.length === 0,
    };
  } catch (error) {
    if (
      error instanceof MigrationError ||
      error instanceof ExpansionError ||
      error instanceof OutputDirectoryError
    )
      return { error: error.message };
    throw error;
  } finally {
    output?.discard();
  }
}

/**
 * Makes each task manual whose steps do not validate, even after the variables that they lack have become required.
 * Returns the errors that belong to no task.
 */
async function translateUntilValid(project: Project, options: MigrationOptions, output: OutputDirectory) {
  const decisions: Decisions = {
    invalid: new Map(),
    removed: new Set(),
    inlined: new Map(),
    conditional: new Set(),
    untyped: new Set(),
    secret: new Set(),
    supplied: new Set(),
    missing: new Set(),
    deferred: new Set(),
    provided: new Set(),
    passed: new Set(),
    extra: new Set(),
    floats: new Set(),
  };
  for (let check = 1; ; check++) {
    const translation = translateProject(project, options, decisions);
    const texts = printCircuits(translation, true);
    output.stage(texts, translation.copies);
    const checkRead = (path: string) => {
      if (!isInside(resolvePath(path).target, output.staging)) project.files.checkGeneratedRead(path);
    };
    const errors = (await options.validate(output.staging, checkRead)).map((error) => ({
      ...error,
      message: toOneLine(error.message, output),
    }));
    const count = () => decisions.invalid.size + decisions.missing.size + decisions.removed.size;
    const [before, known, retried] = [count(), new Set(decisions.missing), new Set(decisions.removed)];
    for (const { file = "", line, message } of errors) {
      const content = translation.circuits.get(file);
      for (const { task, unset } of content ? findTasksAt(content, texts.get(file)!, line) : []) {
        // A template stops at its first undefined variable, and is not rendered again once that is a required input.
        const isCause = (name: string) =>
          message.includes(`"${name}" is undefined`) || /\bnull\b/.test(message);
        const missing = unset.some(isCause) ? unset.filter((name) => !known.has(name)) : [];
        for (const name of missing) decisions.missing.add(name);
        if (message.includes(" removes it.") && !retried.has(task)) decisions.removed.add(task);
        else if (missing.length === 0 && !decisions.invalid.has(task))
          decisions.invalid.set(task, `The translation is not valid. ${message}`);
      }
    }
    if (count() === before || check === maximumChecks) return { translation, errors };
  }
}
