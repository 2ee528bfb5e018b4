/**
 * @module Ends the access that a removed step declared in files that stay on the host (rule G4). The plan, the lockout
 * guards and the apply all use this result.
 */

import { hash } from "node:crypto";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import {
  containsKey,
  getFileKey,
  getKeyPath,
  includesKey,
  isPathKey,
  isSameKey,
  type Key,
  pathKey,
} from "../../model/key.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { metadataSettingNames } from "../../resources/framework/paths/settings.ts";
import { findGrantFormat } from "../../resources/framework/sensitive-paths.ts";
import { writesInPlace } from "../../resources/framework/text/file-content.ts";
import { defineEditedFileQuery } from "../../resources/framework/text/read.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import { editFailureRefusal, writeText } from "../../resources/framework/text/write.ts";
import { createGrantMatcher, getGrantKey, isGrantKey, type Statement } from "../../resources/index.ts";
import { decideRemoval, type RemovalEvidence } from "../../revision/decide-removal.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { readLocalFile } from "../claims/list-claims.ts";
import { getOwnerRevision, type RecordedInstance } from "../ownership/host-owners.ts";
import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm, withIntactSecrets, withRecoveredSecrets } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type GrantFile, listGrantFiles, listStatements, mayHaveGrant } from "./grant-files.ts";
import { findKeptGrants } from "./kept-grants.ts";
import { revokeGrants } from "./revoke-grants.ts";

/** The stored instance of a removed step. */
export interface RevocationRequest {
  readonly prior: Value;
  readonly data: PrivateData;
  readonly evidence: RemovalEvidence;
  /** The verdict of the plan's review, if there is one. */
  readonly kept?: readonly Key[] | undefined;
  /** The statements that an earlier pass has found in each file. Its edit has changed the hash that identifies them. */
  readonly declared?: ReadonlyMap<string, readonly Statement[]> | undefined;
}

/** The changes that take the place of a deletion, in the files that stay. */
export interface FileRevocation {
  readonly operations: readonly Operation[];
  /** Whether the kind's `delete` hook also runs, because the step has created other files. */
  readonly alsoDeletes: boolean;
  /** The files that the hook must spare. */
  readonly spared: readonly Key[];
  /** Whether some grants stay until a remaining step has written them to another file. */
  readonly isWaiting: boolean;
  readonly declared: ReadonlyMap<string, readonly Statement[]>;
  readonly notes: readonly string[];
  readonly warnings: readonly Diagnostic[];
}

type Purpose = "plan_removal" | "remove";

const grantFileType = {
  type: "grants",
  read: { query: defineEditedFileQuery(({ path, follow }: PlainObject) => [String(path), follow === true]) },
};

const readFile = (
  { context, session }: StepScope,
  path: string,
  follow: boolean,
  purpose: Purpose,
): Promise<ReadResult<TextFile>> => context.facts.read(session, grantFileType, { path, follow }, purpose);

/**
 * Returns the revocation for a removal, or undefined if the kind's `delete` hook is all that it needs. A file that Conn3x
 * created is only edited if a remaining step needs some of its content.
 *
 * @throws HostError if the host cannot be queried
 */
export async function prepareRevocation(
  scope: StepScope,
  request: RevocationRequest,
  purpose: Purpose,
): Promise<FileRevocation | undefined> {
  const { data, evidence } = request;
  if (!evidence.declaresGrants || decideRemoval(evidence).outcome !== "revoke") return undefined;
  const applied = await getAppliedObject(scope, request, purpose);
  const files = listGrantFiles(scope.kind, applied, { readLocalFile }).filter(mayHaveGrant);
  const kept = [
    ...(request.kept ?? []),
    ...(data.kept ?? []),
    ...findRecordedGrants(scope, request.prior, files),
  ];
  const awaited = await findAwaitedGrants(scope, files, kept, purpose);
  const deletes = decideRemoval({ ...evidence, declaresGrants: false }).outcome === "delete";
  const isCreated = (file: Key) =>
    evidence.created !== "parts" ||
    evidence.onRemove === "delete" ||
    data.created.some((key) => isPathKey(key) && containsKey(key, file));

  const results = await Promise.all(
    files.map(async (file) => {
      const key = pathKey(file.path);
      // Another step has taken over this file of a directory.
      if (includesKey(kept, key)) return [];
      const keptHere = kept.filter((one) => isSameKey(getFileKey(one), key));
      const isDeletable = deletes && isCreated(key) && keptHere.length === 0;
      if (isDeletable && awaited.length === 0) return [];
      const result = await revokeInFile(scope, request, { applied, file, keptHere, awaited }, purpose);
      return isDeletable && !result.isWaiting ? [] : [{ ...result, key }];
    }),
  );
  const edited = results.flat();
  if (deletes && edited.length === 0) return undefined;
  return {
    operations: edited.flatMap(({ operations }) => operations),
    alsoDeletes: deletes && getPathTraits(scope.kind.schema).fills === true,
    spared: edited.map(({ key }) => key),
    isWaiting: edited.some(({ isWaiting }) => isWaiting),
    declared: new Map(edited.map(({ key, declared }) => [getKeyPath(key)!, declared])),
    notes: edited.flatMap(({ notes }) => notes),
    warnings: edited.flatMap(({ warnings }) => warnings),
  };
}

/**
 * Returns all operations of a removal.
 *
 * @param deleteObject calls the kind's `delete` hook with further kept keys
 */
export function selectOperations(
  revocation: FileRevocation | undefined,
  deleteObject: (spared: readonly Key[]) => readonly Operation[],
): readonly Operation[] {
  if (revocation === undefined) return deleteObject([]);
  return [...revocation.operations, ...(revocation.alsoDeletes ? deleteObject(revocation.spared) : [])];
}

/** Returns the settings as they were last applied, with the secret text of an entry if the file still has it. */
async function getAppliedObject(
  { context, session, kind }: StepScope,
  { prior, data }: RevocationRequest,
  purpose: Purpose,
): Promise<PlainObject> {
  const applied = plainObject(lastApplied(prior, data));
  if (!hasSecretForm(kind, prior)) return applied;
  const found = await context.facts.read(session, kind, applied, purpose);
  if (found.state !== "present") return applied;
  const recovered = await withRecoveredSecrets(context.hashes, kind, applied, found.facts, data);
  return withIntactSecrets(kind, recovered, found.facts);
}

/** Returns the kept grants according to the instances that the provider has seen. The review of a plan adds the others. */
export function findRecordedGrants(
  scope: StepScope,
  prior: Value,
  files: readonly GrantFile[],
): readonly Key[] {
  if (files.length === 0) return [];
  const realNames = scope.context.names.of(getRoute(scope.session));
  // The plan has recorded an instance whose `when` was unknown as if it stayed.
  const isItself = (instance: RecordedInstance) =>
    [instance.prior, instance.planned].some((one) => getOwnerRevision(one) === getOwnerRevision(prior));
  // A kind that revokes access itself has claims for the comparison with its own steps.
  const isCompared = ({ kind }: RecordedInstance) =>
    kind !== scope.kind || kind.removal?.revokes === undefined;
  const remaining = omitAppliedPlans(getHostRecord(scope).instances)
    .filter((instance) => isCompared(instance) && !isItself(instance))
    .map(({ kind, planned }) => ({ type: kind.type, planned, realNames }));
  return findKeptGrants(files, realNames, remaining);
}

/** Drops the plan of each creation that has been applied since. Only the result has the revision that identifies its instance. */
function omitAppliedPlans(instances: readonly RecordedInstance[]): readonly RecordedInstance[] {
  const getName = ({ kind, planned }: RecordedInstance) =>
    `${kind.type} ${getFields(planned)?.get("id")?.data}`;
  const creations = instances.filter(({ prior }) => isNull(prior));
  const applied = new Set(creations.filter(({ stage }) => stage !== "planned").map(getName));
  const outdated = new Set(creations.filter((one) => one.stage === "planned" && applied.has(getName(one))));
  return instances.filter((instance) => !outdated.has(instance));
}

/** Returns the kept grants that belong in other files, and that none of these files has yet. */
async function findAwaitedGrants(
  scope: StepScope,
  files: readonly GrantFile[],
  kept: readonly Key[],
  purpose: Purpose,
): Promise<readonly Key[]> {
  const elsewhere = kept.filter(
    (key) => isGrantKey(key) && !files.some(({ path }) => path === getKeyPath(key)),
  );
  const paths = new Set(elsewhere.map((key) => getKeyPath(key)!));
  const written = await Promise.all(
    [...paths].map(async (path) => {
      const found = await readFile(scope, path, true, purpose);
      if (found.state !== "present" || found.facts.content === undefined) return [];
      const statements = listStatements({ path, format: findGrantFormat(path)! }, found.facts.content);
      return statements.map((statement) => getGrantKey(path, statement).at(-1));
    }),
  );
  const names = new Set(written.flat());
  return elsewhere.filter((key) => !names.has(key.at(-1)));
}

interface FileRequest {
  readonly applied: PlainObject;
  readonly file: GrantFile;
  readonly keptHere: readonly Key[];
  readonly awaited: readonly Key[];
}

interface FileResult extends Pick<FileRevocation, "operations" | "isWaiting" | "notes" | "warnings"> {
  readonly declared: readonly Statement[];
}

const unchanged: FileResult = { operations: [], isWaiting: false, notes: [], warnings: [], declared: [] };

async function revokeInFile(
  scope: StepScope,
  request: RevocationRequest,
  { applied, file, keptHere, awaited }: FileRequest,
  purpose: Purpose,
): Promise<FileResult> {
  const { path, followsLinks: follow } = file;
  const found = await readFile(scope, path, follow, purpose);
  if (found.state !== "present") return { ...unchanged, operations: [editFailureRefusal(path, found)] };
  const { content } = found.facts;
  if (content === undefined) return unchanged;
  const declared =
    request.declared?.get(path) ?? file.statements ?? findWrittenStatements(file, content, request.data);
  if (declared === undefined) return { ...unchanged, warnings: [unknownGrantsWarning(path)] };
  const isKept = createGrantMatcher(keptHere);
  const revoked = revokeGrants({
    ...file,
    content,
    declared,
    isKept,
    isAwaited: createGrantMatcher(awaited),
  });
  const operations = writeText(found.facts, revoked.content, {
    path,
    follow,
    inPlace: writesInPlace(applied),
  });
  return { operations, isWaiting: revoked.isWaiting, notes: revoked.notes, warnings: [], declared };
}

/** Returns the statements of a file whose text is not in the state, provided that it still has the content that Conn3x wrote. */
function findWrittenStatements(
  file: GrantFile,
  content: Buffer,
  { applied, editedFiles }: PrivateData,
): readonly Statement[] | undefined {
  if (!file.isWhole) return undefined;
  // Without a hash, as for a secret, only the refresh has compared the content.
  const isUnmodified =
    file.sha256 === undefined
      ? applied.keys().every((name) => metadataSettingNames.some((one) => one === name))
      : [file.sha256, editedFiles?.get(file.path)?.edited].includes(hash("sha256", content));
  return isUnmodified ? listStatements(file, content) : undefined;
}

const unknownGrantsWarning = (path: string): Diagnostic =>
  warningDiagnostic(
    "object-not-deleted",
    `Access is not revoked: ${path}`,
    `The file was modified on the host, and the state does not contain the text that the removed step declared, so all grants in the file stay. Restore the step and apply it before you remove it, or edit the file on the host.`,
  );
