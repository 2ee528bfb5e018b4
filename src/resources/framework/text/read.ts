/**
 * @module Builds queries that read small files from a host. A query takes one round trip, and the number of processes
 * does not grow with the number of files. It is safe in directories that other users can modify (see
 * `src/host/shell/walk`).
 *
 * ```ts
 * query: defineTextQuery({
 *   subject: ({ name }) => name,
 *   files: () => [["/etc/fstab", true]],
 *   extraQuery: { buildScript: (names) => script`…`, parse: (stdout, names) => names.map(…) },
 *   combine: ([fstab], live, name) => ({ state: "present", facts: { fstab: fstab!, live } }),
 * })
 * ```
 */

import { lines, raw, type Script, tidy } from "../../../host/shell/script.ts";
import { sweepParentDirectories } from "../../../host/shell/temporary-files.ts";
import type { Plain } from "../../../values/plain-data.ts";
import {
  type CompositeFactQuery,
  type FactQuery,
  lookup,
  type ReadResult,
  type SharedFactQuery,
  unreadable,
  useSharedQuery,
  withRealNames,
} from "../fact-query.ts";
import { buildContentsScript, maxContentsResponseBytes, parseContents } from "../paths/file-contents.ts";
import { getSubjectPath, type PathQueryKey } from "../paths/path-query-key.ts";
import { buildSectionsScript, takeRecords } from "../query-output-sections.ts";
import { asEditedFile, asHashedTextFile, asTextFile, type TextFile } from "./text-file.ts";

/**
 * Returns a query that reads one file from the host for each resource.
 * @param subject returns the file's path and whether to follow a symbolic link at that path. A link is only followed if
 *   no one except root or the effective user can change it, so `true` is safe for system files.
 */
export const defineTextFileQuery = <O>(
  subject: (settings: O) => PathQueryKey,
): FactQuery<TextFile, PathQueryKey, O> => ({ ...filesQuery, subject, split: useSharedQuery(filesQuery) });

/** Like {@link defineTextFileQuery}, but for a kind that edits a part of the file. */
export const defineEditedFileQuery = <O>(
  subject: (settings: O) => PathQueryKey,
): FactQuery<TextFile, PathQueryKey, O> => ({
  ...editedFilesQuery,
  subject,
  split: useSharedQuery(editedFilesQuery),
});

const buildFilesScript = (files: readonly PathQueryKey[], isApplying?: boolean): Script =>
  isApplying
    ? tidy(lines([sweepParentDirectories(files.map(getSubjectPath)), buildContentsScript(files)]))
    : buildContentsScript(files);

const defineFilesQuery = (convert: typeof asTextFile): SharedFactQuery<TextFile, PathQueryKey> => ({
  hidesResponse: true,
  maxResponseBytes: maxContentsResponseBytes,
  buildScript: buildFilesScript,
  parse: (stdout, files) => parseContents(stdout, files).map(convert),
});

const filesQuery = defineFilesQuery(asTextFile);
const editedFilesQuery = defineFilesQuery(asEditedFile);
const hashedFilesQuery = defineFilesQuery(asHashedTextFile);

const selectFilesQuery = ({ acceptsHash }: { readonly acceptsHash?: boolean }) =>
  acceptsHash ? hashedFilesQuery : filesQuery;

/**
 * The argument of {@link defineTextQuery}. `F` is the type of one object's facts, `S` is its lookup key, such as a
 * name, and `A` is its result from `extraQuery`.
 */
export interface TextFileQueryDefinition<F, S extends Plain, A, O> {
  readonly subject: (settings: O) => S;
  /** Returns the files to read for one object. Files that are shared by several objects are fetched once. */
  readonly files: (subject: S) => readonly PathQueryKey[];
  /**
   * An extra query to run in the same round trip, for example to read live values. Its script must be self-contained,
   * and its parser only receives that script's output.
   */
  readonly extraQuery?: {
    readonly buildScript: (subjects: readonly S[], isApplying?: boolean) => Script;
    /** Returns one result for each requested object, or throws a `ResponseError` if the output is malformed. */
    readonly parse: (stdout: Buffer, subjects: readonly S[]) => readonly A[];
  };
  /** Whether error messages start with the path of the object's only file, so that the reason must not repeat it. */
  readonly isNamedByFile?: boolean;
  /** Whether a file whose content is withheld counts as readable. See {@link asHashedTextFile}. Defaults to false. */
  readonly acceptsHash?: boolean;
  /** Returns a hint to append to the error message if a file is unreadable. Omit the final period. */
  readonly advice?: (subject: S) => string;
  /**
   * Builds the read result for one object. It is not called if any of the object's files is unreadable, because the
   * object is then unreadable too.
   *
   * @param files the contents, in the order in which {@link files} returned their paths
   */
  readonly combine: (files: readonly TextFile[], also: A, subject: S) => ReadResult<F>;
}

/**
 * Returns a query that reads several files for each resource, or that runs an extra script in addition to reading
 * files.
 */
export function defineTextQuery<F, S extends Plain, A = undefined, O = unknown>(
  query: TextFileQueryDefinition<F, S, A, O>,
): FactQuery<F, S, O> {
  const listFiles = (subjects: readonly S[]) => [
    ...new Map(subjects.flatMap(query.files).map((file) => [String(file), file])).values(),
  ];
  return {
    subject: query.subject,
    split: createSplit(query),
    hidesResponse: true,
    maxResponseBytes: (subjects) => maxContentsResponseBytes(subjects + 1),
    buildScript: (subjects, isApplying) =>
      lines([
        buildSectionsScript(raw("c3x_section files"), buildFilesScript(listFiles(subjects), isApplying)),
        ...(query.extraQuery ? [query.extraQuery.buildScript(subjects, isApplying)] : []),
      ]),
    parse(stdout, subjects) {
      const { records, rest } = takeRecords(stdout, 1);
      const contents = records[0]!.bytes("files") ?? Buffer.alloc(0);
      const files = listFiles(subjects);
      const found = new Map(
        selectFilesQuery(query)
          .parse(contents, files)
          .map((one, i) => [String(files[i]), one]),
      );
      const also = query.extraQuery?.parse(rest, subjects);
      return subjects.map((subject, i) => {
        const own = query.files(subject).map((file) => found.get(String(file))!);
        return combineResults(query, subject, own, also?.[i] as A);
      });
    },
  };
}

function createSplit<F, S extends Plain, A>(
  query: TextFileQueryDefinition<F, S, A, never>,
): (subject: S) => CompositeFactQuery<F> {
  const { extraQuery: also } = query;
  const furtherQuery: SharedFactQuery<A | undefined, S> = {
    hidesResponse: true,
    maxResponseBytes: maxContentsResponseBytes,
    buildScript: (subjects) => also?.buildScript(subjects) ?? raw(""),
    parse(stdout, subjects) {
      const results = also?.parse(stdout, subjects);
      return subjects.map((_, i) => ({ state: "present", facts: results?.[i] }));
    },
  };
  return (subject) => {
    const files = query.files(subject).map((file) => lookup(selectFilesQuery(query), file));
    const further = lookup(furtherQuery, subject);
    return {
      lookups: [...files, further],
      join(getResult) {
        const found = getResult(further);
        return found.state === "present"
          ? combineResults(query, subject, files.map(getResult), found.facts as A)
          : found;
      },
    };
  };
}

function combineResults<F, S extends Plain, A>(
  query: TextFileQueryDefinition<F, S, A, never>,
  subject: S,
  found: readonly ReadResult<TextFile>[],
  also: A,
): ReadResult<F> {
  const files: TextFile[] = [];
  for (const [i, one] of found.entries()) {
    if (one.state === "unreadable") {
      const path = getSubjectPath(query.files(subject)[i]!);
      const why = query.isNamedByFile ? one.why : `depends on ${path}, which ${one.why}`;
      return unreadable(query.advice ? `${why}. ${query.advice(subject)}` : why, one.cause);
    }
    files.push(one.state === "present" ? one.facts : { content: undefined });
  }
  const result = query.combine(files, also, subject);
  const names = [...found, result].flatMap(({ realNames }) => Object.entries(realNames ?? {}));
  return withRealNames(result, names.length === 0 ? undefined : Object.fromEntries(names));
}
