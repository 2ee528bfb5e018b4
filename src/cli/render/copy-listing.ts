/** @module Formats the results of `conn3x copies`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeLine, shortenLongWords } from "../../diagnostics/terminal-text.ts";
import type { TargetHost } from "../../engine/index.ts";
import type { StoredCopy } from "../../host/ssh/index.ts";
import type { CopyContent } from "../copies/read-copy.ts";
import { renderTable } from "../history/record-text.ts";
import { formatBytes } from "./format-bytes.ts";

export interface ListedCopy {
  readonly target: TargetHost;
  /** The name of the host's local folder. */
  readonly folder: string;
  readonly copy: StoredCopy;
  readonly fetched?: CopyContent;
}

export interface CopyListing {
  readonly copies: readonly ListedCopy[];
  /** The unreachable hosts that have `on_unreachable = "skip"`. */
  readonly skipped: readonly string[];
  /** The number of hosts whose store was read. */
  readonly readHosts: number;
}

/** @param isList whether to print a table, instead of the copy that was fetched */
export function copyListingText({ copies, skipped, readHosts }: CopyListing, isList: boolean): string {
  if (!isList) return copies.map(describeFetchedCopy).join("");
  const notes = skipped.map((host) => `${sanitizeLine(host)}: unreachable, skipped\n`).join("");
  if (readHosts === 0) return notes;
  if (copies.length === 0)
    return `No copies on ${readHosts} ${readHosts === 1 ? "host" : "hosts"}.\n${notes}`;
  const rows = copies.map(({ target, copy: { id, reason, size, step, path } }) =>
    [target.host, id, reason, size === undefined ? "" : formatBytes(size), step, path].map(
      (cell) => shortenLongWords(cell, 200) || "-",
    ),
  );
  return renderTable([["HOST", "ID", "REASON", "SIZE", "STEP", "PATH"], ...rows]) + notes;
}

function describeFetchedCopy({ target, copy: { path, mode, owner }, fetched }: ListedCopy): string {
  if (fetched === undefined) return "";
  if ("content" in fetched) return fetched.content;
  const line = `${target.host}: saved the copy of ${path} (mode ${mode}, owner ${owner}) as ${fetched.file}`;
  return `${sanitizeLine(line)}\n`;
}

export const copyListingJson = (
  listing: CopyListing | undefined,
  diagnostics: readonly Diagnostic[],
): string =>
  JSON.stringify(
    {
      format_version: "1.0",
      copies: (listing?.copies ?? []).map(({ target, copy: { isPrivate, ...copy }, fetched }) => ({
        host: target.host,
        ...copy,
        private: isPrivate,
        ...fetched,
      })),
      skipped_hosts: listing?.skipped ?? [],
      diagnostics: diagnostics.map(diagnosticJson),
    },
    undefined,
    2,
  );
