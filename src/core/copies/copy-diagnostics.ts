/** @module Reports the copies that a host has kept, and those that it could not make. */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { CopyReport } from "../../host/shell/copies/copy-reports.ts";
import type { CopyLimits } from "../../host/shell/copies/copy-request.ts";
import { formatSize } from "../../values/byte-size.ts";
import type { FileCopy } from "../../values/file-copy.ts";
import type { ApplyResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

const maxListedFiles = 5;

/** Returns the error for an adoption that has stopped before its change. */
export function uncopiedAdoptionError(host: string, report: CopyReport, limits: CopyLimits): Diagnostic {
  const { cause, remedy } = explainFailure(report, limits);
  return errorDiagnostic(
    "copy-failed",
    `Failed to copy ${report.path} before overwriting it`,
    `${report.path} on ${host} has content that Conn3x did not write, and was left unchanged because ${cause}. ${remedy}, then apply again. If you do not need the old content, delete the file, or set keep_copies = false in the provider "conn3x" block.`,
  );
}

/** Adds the reports of one request to its response. Plain OpenTofu and Terraform can only show them as a warning. */
export function addCopyReports(
  { engine, configured }: ProviderContext,
  reports: readonly CopyReport[],
  response: ApplyResponse,
): ApplyResponse {
  const limits = configured.now.copyLimits;
  if (reports.length === 0 || limits === undefined) return response;
  const failures = reports.filter(({ outcome }) => outcome !== "copied");
  const copies = reports
    .filter(({ outcome }) => outcome === "copied")
    .map(({ path, id, directory }): FileCopy => ({ path, id, directory }));
  const warnings = [
    ...(failures.length > 0 ? [uncopiedWarning(failures, limits)] : []),
    ...(copies.length > 0 && engine === "standalone" ? [copiesWarning(copies)] : []),
  ];
  return {
    ...response,
    diagnostics: [...warnings, ...response.diagnostics],
    ...(copies.length > 0 && { copies }),
  };
}

const copiesWarning = (copies: readonly FileCopy[]): Diagnostic =>
  warningDiagnostic(
    "content-copied",
    "Kept a copy of content that Conn3x did not write",
    listFiles(
      copies.map(({ path, id, directory }) => `${path} was copied to ${directory}/${id} on the host.`),
    ),
  );

function uncopiedWarning(failures: readonly CopyReport[], limits: CopyLimits): Diagnostic {
  const { cause, remedy } = explainFailure(failures[0]!, limits);
  return warningDiagnostic(
    "content-not-copied",
    "Content was replaced or deleted without a copy",
    `The change went ahead, although the host could not keep a copy of these files, because ${cause}:\n${listFiles(failures.map(({ path }) => path))}\n${remedy} to get copies again.`,
  );
}

function listFiles(lines: readonly string[]): string {
  const omitted = lines.length - maxListedFiles;
  return [...lines.slice(0, maxListedFiles), ...(omitted > 0 ? [`(and ${omitted} more)`] : [])].join("\n");
}

function explainFailure(
  { outcome, directory }: CopyReport,
  { maxBytes }: CopyLimits,
): { readonly cause: string; readonly remedy: string } {
  if (outcome === "limit")
    return {
      cause: `the copies in ${directory} would exceed ${formatSize(maxBytes)}`,
      remedy: 'Delete copies there or raise copies_max_size in the provider "conn3x" block',
    };
  if (outcome === "confined")
    return {
      cause: `the copy of a private file must stay on its encrypted or memory-backed file system instead of going to ${directory}, and it could not be written there`,
      remedy: "Free space on that file system",
    };
  if (outcome === "unreadable")
    return {
      cause: "the effective user cannot read the file safely",
      remedy: "Make the file readable or use become",
    };
  return { cause: `${directory} is full or cannot be written`, remedy: "Free space there" };
}
