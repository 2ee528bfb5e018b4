/**
 * @module Reads and formats the state journal, which records the changes made since the state was last written.
 *
 * Each line is a JSON object with one field:
 *
 * | Line                                        | Meaning                                                       |
 * |---------------------------------------------|---------------------------------------------------------------|
 * | `{"journal":{version,lineage,serial,base}}` | The header, which identifies the state that the journal extends. |
 * | `{"put":{type,name,instance}}`              | An instance was stored. It has the same format as in a state. |
 * | `{"remove":{resource,key}}`                 | An instance was removed. `key` is absent, a number or a string. |
 * | `{"remove":{resource,key,deposed}}`         | A deposed object was removed.                                 |
 * | `{"outputs":{…}}`                           | All outputs, in the same format as in a state.                |
 * | `{"begin":{type,name,instance}}`            | A create has started. `instance` holds the known planned values. |
 * | `… {module,type,name,instance}`             | A `put` or `begin` in a module, such as `module.a["x"]`.      |
 * | `{"update":{resource,key}}`                 | An update has started.                                        |
 * | `{"settle":{resource,key}}`                 | A create or update has ended without changing the host.       |
 * | `{"note":"…"}`                              | Progress of a sharded run. It does not change the state.      |
 * | `{"folded":"…"}`                            | The state with this hash includes all preceding lines.        |
 *
 * A create or update ends with a `put`, `remove` or `settle` line for the same instance. If that line is missing, the
 * process was killed, and the host may have a new or changed object that the state does not reflect.
 *
 * A hash is the hexadecimal SHA-256 of the state, or `none` if no state exists.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { InstanceKey, ParsedResourceAddress } from "../../../values/address.ts";
import { JsonScanner } from "../../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../../values/json/json-syntax-error.ts";
import { parseJsonOrUndefined } from "../../../values/json/json-tree.ts";
import { createSharedFieldReaders, type SharedFieldReaders, StateError } from "../json-type-checks.ts";
import { readInstance, readOutputs } from "../read-state.ts";
import type { MutableState, StateInstance, StateOutput } from "../state.ts";
import { BackendError, type StateBackend } from "../state-backend.ts";
import { UnfinishedChanges } from "../unfinished-changes.ts";
import { serializeInstance, serializeOutputs, toSingleLine } from "../write-state.ts";
import type { JournalEntry } from "./journal-entry.ts";

const journalVersion = 1;

/** Identifies the version of the state on top of which the journal's changes must be replayed. */
export interface JournalBaseVersion {
  readonly lineage: string;
  readonly serial: number;
  readonly hash: string;
}

export const headerLine = ({ lineage, serial, hash }: JournalBaseVersion): string =>
  line({ journal: { version: journalVersion, lineage, serial, base: hash } });

export const putLine = (resource: ParsedResourceAddress, instance: StateInstance): string =>
  entryLine("put", resource, instance);

export const beginLine = (resource: ParsedResourceAddress, instance: StateInstance): string =>
  entryLine("begin", resource, instance);

function entryLine(
  member: string,
  { module, type, name }: ParsedResourceAddress,
  instance: StateInstance,
): string {
  const moduleMember = module === "" ? "" : `"module":${JSON.stringify(module)},`;
  return `{"${member}":{${moduleMember}"type":${JSON.stringify(type)},"name":${JSON.stringify(name)},"instance":${serializeInstance(instance)}}}`;
}

export const removeLine = (resource: string, key: InstanceKey, deposed?: string): string =>
  line({ remove: { resource, key, deposed } });

export const settleLine = (resource: string, key: InstanceKey): string => line({ settle: { resource, key } });

export const updateLine = (resource: string, key: InstanceKey): string => line({ update: { resource, key } });

export const outputsLine = (outputs: ReadonlyMap<string, StateOutput>): string =>
  `{"outputs":${toSingleLine(serializeOutputs(outputs))}}`;

/** Returns the lines that record the given creates and updates as started. */
export const listUnfinishedLines = (begun: UnfinishedChanges): readonly string[] => [
  ...[...begun.resources.values()].flatMap(({ instances, ...name }) =>
    [...instances.values()].map((instance) => beginLine(name, instance)),
  ),
  ...[...begun.updates()].map(({ resource, key }) => updateLine(resource, key)),
];

export const noteLine = (note: string): string => line({ note });

export const foldedLine = (hash: string): string => line({ folded: hash });

const line = (content: object): string => JSON.stringify(content);

export type ReadJournalResult =
  | {
      readonly kind: "fits";
      readonly base: JournalBaseVersion;
      /** The entries that change the state, in order. */
      readonly entries: readonly JournalEntry[];
      /** The creates and updates that started but never finished. */
      readonly begun: UnfinishedChanges;
      /** The texts of the `note` lines, in order. */
      readonly notes: readonly string[];
    }
  /** The journal was written for a different version of the state, so it cannot be replayed. */
  | { readonly kind: "misfit"; readonly base: JournalBaseVersion }
  | {
      readonly kind: "damaged";
      readonly why: string;
      /** The number of valid lines before the corrupt line, including the header. */
      readonly whole: number;
    };

/**
 * Parses a journal and returns the entries that are not yet in the stored state.
 *
 * @param hash the hash of the stored state
 * @throws BackendError if the journal is still encrypted
 */
export function readJournal(lines: readonly string[], hash: string): ReadJournalResult {
  const [first, ...rest] = lines;
  const begun = new UnfinishedChanges();
  // The journal has no complete header line, so the process that created it was killed before making any changes.
  if (first === undefined)
    return { kind: "fits", base: { lineage: "", serial: 0, hash }, entries: [], begun, notes: [] };
  const base = readHeader(first);
  if (base === undefined && first.includes('"encrypted_data"')) throw encryptedJournalError();
  if (base === undefined) return { kind: "damaged", why: "its first line is not a journal header", whole: 0 };
  const start = findReplayStart(hash, base, rest);
  const entries: JournalEntry[] = [];
  const notes: string[] = [];
  const shared = createSharedFieldReaders("a resource");
  for (const [i, text] of rest.entries()) {
    const entry = tryReadEntry(text, shared);
    if (entry === undefined) return { kind: "damaged", why: `line ${i + 2} cannot be parsed`, whole: i + 1 };
    if (entry === "folded") continue;
    if (entry.kind === "note") notes.push(entry.text);
    begun.note(entry);
    if (i >= (start ?? 0) && changesState(entry)) entries.push(entry);
  }
  // If the journal was written for another version of the state, reject it only if it has completed changes to replay.
  // Entries that only record the start of a create or update do not modify the state, so they remain valid.
  if (start === undefined && entries.length > 0) return { kind: "misfit", base };
  return { kind: "fits", base, entries, begun, notes };
}

const encryptedJournalError = (): BackendError =>
  new BackendError(
    "state-encrypted",
    "State journal is encrypted",
    "An interrupted run has left an encrypted journal, but no encryption settings for the state were found. Add the encryption block that the run used, or set TF_ENCRYPTION.",
  );

const changesState = ({ kind }: JournalEntry): boolean =>
  kind === "put" || kind === "remove" || kind === "outputs";

/** Replays journal entries on a state. */
export function applyEntries(state: MutableState, entries: readonly JournalEntry[]): void {
  for (const entry of entries) {
    if (entry.kind === "put") state.put(entry.type, entry.name, entry.instance, entry.module);
    else if (entry.kind === "remove") state.remove(entry.resource, entry.key, entry.deposed);
    else if (entry.kind === "outputs") state.setOutputs(entry.outputs);
  }
}

/**
 * Returns the index of the first journal line that has not been merged into the state with the given hash. Returns
 * undefined if the journal was written for a different state.
 */
function findReplayStart(
  hash: string,
  base: JournalBaseVersion,
  lines: readonly string[],
): number | undefined {
  const last = lines.lastIndexOf(foldedLine(hash));
  if (last !== -1) return last + 1;
  return base.hash === hash ? 0 : undefined;
}

function readHeader(text: string): JournalBaseVersion | undefined {
  const header = (parseJsonOrUndefined(text) as { journal?: Record<string, unknown> } | undefined)?.journal;
  if (header === undefined || header.version !== journalVersion) return undefined;
  const { lineage, serial, base } = header;
  if (typeof lineage !== "string" || typeof serial !== "number" || typeof base !== "string") return undefined;
  return { lineage, serial, hash: base };
}

function tryReadEntry(text: string, shared: SharedFieldReaders): JournalEntry | "folded" | undefined {
  try {
    return readEntry(text, shared);
  } catch (error) {
    if (error instanceof StateError || error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
}

function readEntry(text: string, shared: SharedFieldReaders): JournalEntry | "folded" | undefined {
  const checked = parseJsonOrUndefined(text);
  if (typeof checked !== "object" || checked === null) return undefined;
  if ("folded" in checked) return "folded";
  if ("note" in checked) return { kind: "note", text: String(checked.note) };
  for (const kind of ["remove", "settle", "update"] as const) {
    if (!(kind in checked)) continue;
    const { resource, key, deposed } = (checked as Record<string, JournalInstanceAddress>)[kind]!;
    return { kind, resource, key, ...(deposed === undefined ? {} : { deposed }) };
  }
  return scanEntry(new JsonScanner(text), shared);
}

interface JournalInstanceAddress {
  readonly resource: string;
  readonly key?: string | number;
  readonly deposed?: string;
}

/** Parses an entry with the JSON scanner, because `JSON.parse` would lose the precision of large numbers. */
function scanEntry(scanner: JsonScanner, shared: SharedFieldReaders): JournalEntry | undefined {
  let entry: JournalEntry | undefined;
  scanner.object((name) => {
    if (name === "outputs") entry = { kind: "outputs", outputs: readOutputs(scanner) };
    else if (name === "put" || name === "begin") entry = readInstanceEntry(name, scanner, shared);
    else scanner.skip();
  });
  return entry;
}

function readInstanceEntry(
  kind: "put" | "begin",
  scanner: JsonScanner,
  shared: SharedFieldReaders,
): JournalEntry | undefined {
  let module = "";
  let type = "";
  let name = "";
  let instance: StateInstance | undefined;
  scanner.object((member) => {
    if (member === "module") module = scanner.string();
    else if (member === "type") type = scanner.string();
    else if (member === "name") name = scanner.string();
    else if (member === "instance") instance = readInstance(scanner, `${type}.${name}`, shared);
    else scanner.skip();
  });
  return instance === undefined ? undefined : { kind, module, type, name, instance };
}

/**
 * Returns the error for a journal with a corrupt line. The valid lines before it are not replayed either, because later
 * entries may have superseded them.
 */
export function corruptJournalError(
  { journal: { name: journal, isRemote } }: Pick<StateBackend, "journal">,
  { why, whole }: Extract<ReadJournalResult, { kind: "damaged" }>,
): Diagnostic {
  const aside = `${journal}.damaged`;
  const part =
    whole > 1
      ? ` To keep the entries before that line, run "head -n ${whole} ${aside} >${journal}" afterwards.`
      : "";
  const advice = isRemote
    ? 'Nothing was changed. To continue without the journal, run "conn3x state discard-journal".'
    : `No files were changed. To continue without the journal, run "mv ${journal} ${aside}".${part}`;
  return errorDiagnostic(
    "state-journal-corrupt",
    "State journal is corrupt",
    `The changes of an interrupted run are recorded in ${journal}, but ${why}. ${advice} The next plan reads the hosts again and adopts any objects that exist but are missing from the state.`,
  );
}
