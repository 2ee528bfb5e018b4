/** @module Implements `conn3x fmt`, which rewrites configuration files in the canonical format. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { createTwoFilesPatch } from "diff";
import { readHeader } from "../../compiler/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { systemErrorSentence, systemErrorText } from "../../diagnostics/system-error.ts";
import { formatText } from "../../lang/hcl/format/format.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import { checkAccess, grantAccess, isBoundaryError } from "../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { writeFileSync } from "../../platform/files/write.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";

type FmtOption = BooleanOptionSpec<"check" | "diff" | "list" | "recursive" | "write">;

/** Matches the names of circuit files and of the files that `tofu fmt` formats. */
const formattableFilePattern = /\.(?:circuit\.hcl|tf|tofu|tfvars|tftest\.hcl|tofutest\.hcl)$/;

interface FmtCommandState {
  readonly context: CommandContext<FmtOption>;
  readonly problems: Diagnostic[];
  changed: boolean;
}

export async function runFmt(context: CommandContext<FmtOption>): Promise<ExitCode> {
  const { terminal, options, args } = context;
  const work: FmtCommandState = { context, problems: [], changed: false };
  for (const path of args.length === 0 ? ["."] : args) {
    if (path === "-") formatInput(work);
    else if (isPermitted(path, work, () => grantAccess(path, "write", "directory")))
      for (const file of listFormattableFiles(path, options.flag("recursive"), work.problems))
        formatFile(file, work);
  }
  terminal.report(work.problems);
  if (hasErrors(work.problems)) return 1;
  return options.flag("check") && work.changed ? 3 : 0;
}

/**
 * Calls `check` and returns whether the file may be formatted. A symbolic link that points outside the permitted
 * directories is skipped with a warning rather than an error, because projects often symlink shared files.
 */
function isPermitted(path: string, { problems }: FmtCommandState, check: () => void): boolean {
  try {
    check();
    return true;
  } catch (error) {
    problems.push(
      isBoundaryError(error)
        ? warningDiagnostic(
            "symlink-skipped",
            "Skipped symbolic link",
            `${path}: ${systemErrorText(error)}. To format the link's target, pass it to conn3x fmt.`,
          )
        : errorDiagnostic(
            "file-read-failed",
            "Failed to read file",
            `Could not read ${path}: ${systemErrorText(error)}.`,
          ),
    );
    return false;
  }
}

function listFormattableFiles(path: string, recursive: boolean, problems: Diagnostic[]): readonly string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    return readdirSync(path, { withFileTypes: true })
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap((entry) => {
        const inner = path === "." ? entry.name : join(path, entry.name);
        if (entry.isDirectory()) {
          return recursive && !entry.name.startsWith(".") && entry.name !== "node_modules"
            ? listFormattableFiles(inner, true, problems)
            : [];
        }
        return formattableFilePattern.test(entry.name) && !entry.name.startsWith(".") ? [inner] : [];
      });
  } catch (error) {
    problems.push(
      errorDiagnostic(
        "no-files-to-format",
        "Failed to find files to format",
        `Could not read ${path}: ${systemErrorSentence(error)}`,
      ),
    );
    return [];
  }
}

function formatFile(path: string, work: FmtCommandState): void {
  const { terminal, options } = work.context;
  // Check that the path is permitted before reading it, because `-diff` and syntax errors would print the file's
  // content. Only regular files need the check, since reading any other path fails anyway.
  const check = () => statSync(path).isFile() && checkAccess(path, "write");
  if (!isPermitted(path, work, check)) return;
  const text = readUtf8(path, work);
  // Skip compiled files, because reformatting them would invalidate their checksum.
  if (text === undefined || readHeader(text) !== undefined) return;
  const canonical = formatIfValid(path, text, work);
  if (canonical === undefined || canonical === text) return;
  work.changed = true;
  if (options.flag("list")) terminal.out(`${path}\n`);
  if (options.flag("diff")) terminal.out(formatDiff(path, text, canonical));
  if (options.flag("check") || !options.flag("write")) return;
  try {
    writeFileSync(path, canonical);
  } catch (error) {
    work.problems.push(
      errorDiagnostic(
        "file-write-failed",
        "Failed to write file",
        `Could not write ${path}: ${systemErrorSentence(error)}`,
      ),
    );
  }
}

/** Formats standard input and writes the result to standard output. */
function formatInput(work: FmtCommandState): void {
  const { terminal, options } = work.context;
  const text = readUtf8(0, work);
  const canonical = text === undefined ? undefined : formatIfValid("<stdin>", text, work);
  if (text === undefined || canonical === undefined) return;
  work.changed ||= canonical !== text;
  if (options.flag("diff") && canonical !== text) terminal.out(formatDiff("<stdin>", text, canonical));
  else if (!options.flag("check")) terminal.data(canonical);
}

function formatIfValid(name: string, text: string, { problems }: FmtCommandState): string | undefined {
  const { diagnostics } = parseFile(new SourceFile(name, text));
  if (!hasErrors(diagnostics)) return formatText(text);
  problems.push(...diagnostics);
  return undefined;
}

/**
 * A decoder that rejects invalid UTF-8, which would be corrupted when it is written back. It preserves a byte order
 * mark.
 */
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function readUtf8(path: string | 0, { problems }: FmtCommandState): string | undefined {
  try {
    return strictUtf8.decode(path === 0 ? readFileSync(path) : readRegularSync(path));
  } catch (error) {
    const reason = error instanceof TypeError ? "the content is not valid UTF-8" : systemErrorText(error);
    problems.push(
      errorDiagnostic(
        "file-read-failed",
        "Failed to read file",
        `Could not read ${path === 0 ? "standard input" : path}: ${reason}.`,
      ),
    );
    return undefined;
  }
}

const formatDiff = (path: string, before: string, after: string): string =>
  createTwoFilesPatch(`old/${path}`, `new/${path}`, before, after, "", "").replace(/^=+\n/, "");
