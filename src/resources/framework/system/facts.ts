/**
 * @module Facts that consist of configuration files and the state of the running system, read in one round trip.
 */

import { type Script, tidy } from "../../../host/shell/script.ts";
import type { Plain } from "../../../values/plain.ts";
import type { FactQuery } from "../reading.ts";
import { askSections, parseSections, type Sections } from "../sections.ts";
import { textFacts } from "../text/read.ts";
import type { TextFile } from "../text/text-file.ts";

export interface SystemQuery<F, S extends Plain, O = unknown> {
  readonly subject: (settings: O) => S;
  /** Paths of the files that the kind writes. Links of root are followed. */
  readonly files: (subject: S) => readonly string[];
  /** Prints sections about all subjects: see {@link askSections}. */
  readonly ask: (subjects: readonly S[]) => Script;
  /** Whether that script is {@link tidy}. Default false. */
  readonly isTidy?: true;
  /** @param files in the order of {@link files} */
  readonly facts: (files: readonly TextFile[], sections: Sections, subject: S) => F;
}

export const systemFacts = <F, S extends Plain, O = unknown>(
  query: SystemQuery<F, S, O>,
): FactQuery<F, S, O> =>
  textFacts<F, S, Sections, O>({
    subject: query.subject,
    files: (subject) => query.files(subject).map((path) => [path, true]),
    also: {
      ask(subjects) {
        const sections = askSections(query.ask(subjects));
        return query.isTidy ? tidy(sections) : sections;
      },
      parse(stdout, subjects) {
        const sections = parseSections(stdout);
        return subjects.map(() => sections);
      },
    },
    combine: (files, sections, subject) => ({
      state: "present",
      facts: query.facts(files, sections, subject),
    }),
  });

/** The same parser, run once for an answer that many objects share. */
export function parsedOnce<K extends object, T>(parse: (answer: K) => T): (answer: K) => T {
  const results = new WeakMap<K, T>();
  return (answer) => {
    if (!results.has(answer)) results.set(answer, parse(answer));
    return results.get(answer)!;
  };
}
