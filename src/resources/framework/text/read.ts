/**
 * @module The `facts` of kinds that read small files: one round trip, a number of processes that does not grow with the
 * files, and safe where other users can change a directory (see `script/walk`).
 *
 * ```ts
 * facts: textFacts({
 *   subject: ({ name }) => name,
 *   files: () => [["/etc/fstab", true]],
 *   also: { ask: (names) => script`…`, parse: (stdout, names) => names.map(…) },
 *   combine: ([fstab], live, name) => ({ state: "present", facts: { fstab: fstab!, live } }),
 * })
 * ```
 */

import { lines, raw, type Script } from "../../../host/shell/script.ts";
import { sweepBeside } from "../../../host/shell/temporary-files.ts";
import type { Plain } from "../../../values/plain.ts";
import { askContents, mostOfContents, parseContents } from "../paths/file-contents.ts";
import { type PathSubject, pathOf } from "../paths/subject.ts";
import {
  type FactQuery,
  type Found,
  foundAs,
  lookup,
  type Query,
  type SplitQuery,
  sharing,
  unreadable,
} from "../reading.ts";
import { askSections, takeRecords } from "../sections.ts";
import { asTextFile, type TextFile } from "./text-file.ts";

/**
 * Facts of a kind whose objects are each in one file.
 *
 * @param subject the file's path, and whether a symbolic link there is followed; only links that nobody but root and the
 *   acting user can change ever are, so `true` suits files of the system
 */
export const textFileFacts = <O>(
  subject: (settings: O) => PathSubject,
): FactQuery<TextFile, PathSubject, O> => ({ ...filesQuery, subject, split: sharing(filesQuery) });

const askFiles = (files: readonly PathSubject[], acts?: boolean): Script =>
  acts ? lines([sweepBeside(files.map(pathOf)), askContents(files)]) : askContents(files);

const parseFiles = (stdout: Buffer, files: readonly PathSubject[]): readonly Found<TextFile>[] =>
  parseContents(stdout, files).map(asTextFile);

const filesQuery: Query<TextFile, PathSubject> = {
  hidesAnswer: true,
  most: mostOfContents,
  ask: askFiles,
  parse: parseFiles,
};

/** `F` are the facts about one object, `S` its subject, `A` its answer to the further question. */
export interface TextQuery<F, S extends Plain, A, O> {
  readonly subject: (settings: O) => S;
  /** The files of one object, none or several; one that many objects name is read once. */
  readonly files: (subject: S) => readonly PathSubject[];
  /** A further question in the same round trip, such as live values. It must stand by itself, and gets its own output only. */
  readonly also?: {
    readonly ask: (subjects: readonly S[], acts?: boolean) => Script;
    /** @returns one for each subject @throws AnswerError */
    readonly parse: (stdout: Buffer, subjects: readonly S[]) => readonly A[];
  };
  /** What to do about a file that cannot be read: a sentence without its stop. */
  readonly advice?: (subject: S) => string;
  /**
   * Not called for an object with a file that cannot be read: that is `unreadable`.
   *
   * @param files in the order of {@link files}
   */
  readonly combine: (files: readonly TextFile[], also: A, subject: S) => Found<F>;
}

/** Facts of a kind that reads several files for an object, or asks more than what is in them. */
export function textFacts<F, S extends Plain, A = undefined, O = unknown>(
  query: TextQuery<F, S, A, O>,
): FactQuery<F, S, O> {
  const filesOf = (subjects: readonly S[]) => [
    ...new Map(subjects.flatMap(query.files).map((file) => [String(file), file])).values(),
  ];
  return {
    subject: query.subject,
    split: splitOf(query),
    hidesAnswer: true,
    most: (subjects) => mostOfContents(subjects + 1),
    ask: (subjects, acts) =>
      lines([
        askSections(raw("c3x_section files"), askFiles(filesOf(subjects), acts)),
        ...(query.also ? [query.also.ask(subjects, acts)] : []),
      ]),
    parse(stdout, subjects) {
      const { records, rest } = takeRecords(stdout, 1);
      const contents = records[0]!.bytes("files") ?? Buffer.alloc(0);
      const files = filesOf(subjects);
      const found = new Map(parseFiles(contents, files).map((one, i) => [String(files[i]), one]));
      const also = query.also?.parse(rest, subjects);
      return subjects.map((subject, i) => {
        const own = query.files(subject).map((file) => found.get(String(file))!);
        return combined(query, subject, own, also?.[i] as A);
      });
    },
  };
}

function splitOf<F, S extends Plain, A>(query: TextQuery<F, S, A, never>): (subject: S) => SplitQuery<F> {
  const { also } = query;
  const furtherQuery: Query<A | undefined, S> = {
    hidesAnswer: true,
    most: mostOfContents,
    ask: (subjects) => also?.ask(subjects) ?? raw(""),
    parse(stdout, subjects) {
      const answers = also?.parse(stdout, subjects);
      return subjects.map((_, i) => ({ state: "present", facts: answers?.[i] }));
    },
  };
  return (subject) => {
    const files = query.files(subject).map((file) => lookup(filesQuery, file));
    const further = lookup(furtherQuery, subject);
    return {
      lookups: [...files, further],
      join(answer) {
        const found = answer(further);
        return found.state === "present"
          ? combined(query, subject, files.map(answer), found.facts as A)
          : found;
      },
    };
  };
}

function combined<F, S extends Plain, A>(
  query: TextQuery<F, S, A, never>,
  subject: S,
  found: readonly Found<TextFile>[],
  also: A,
): Found<F> {
  const files: TextFile[] = [];
  for (const [i, one] of found.entries()) {
    if (one.state === "unreadable") {
      const why = `depends on ${pathOf(query.files(subject)[i]!)}, which ${one.why}`;
      return unreadable(query.advice ? `${why}. ${query.advice(subject)}` : why, one.cause);
    }
    files.push(one.state === "present" ? one.facts : { content: undefined });
  }
  const result = query.combine(files, also, subject);
  const names = [...found, result].flatMap(({ realNames }) => Object.entries(realNames ?? {}));
  return foundAs(result, names.length === 0 ? undefined : Object.fromEntries(names));
}
