/** @module Builds queries that read configuration files and the state of the running system in one round trip. */

import { type Script, tidy } from "../../../host/shell/script.ts";
import type { Plain } from "../../../values/plain-data.ts";
import type { FactQuery } from "../fact-query.ts";
import { buildSectionsScript, parseSections, type Sections } from "../query-output-sections.ts";
import { defineTextQuery } from "../text/read.ts";
import type { TextFile } from "../text/text-file.ts";

/** The definition that is passed to {@link defineSystemQuery}. */
export interface SystemFactsQueryDefinition<F, S extends Plain, O = unknown> {
  readonly subject: (settings: O) => S;
  /** Returns the paths of the configuration files to read for one object. Symbolic links owned by root are followed. */
  readonly files: (subject: S) => readonly string[];
  /**
   * Builds a script that prints the live state of all requested objects as named sections. See
   * {@link buildSectionsScript}.
   */
  readonly buildScript: (subjects: readonly S[]) => Script;
  /** Whether the script can safely share a subshell with other scripts (see {@link tidy}). Defaults to false. */
  readonly isTidy?: true;
  /**
   * Builds the facts for one object from the script's output and the file contents. The files are in the order that
   * {@link files} returned.
   */
  readonly facts: (files: readonly TextFile[], sections: Sections, subject: S) => F;
}

/** Returns a query that reads configuration files and the state of the running system in one round trip. */
export const defineSystemQuery = <F, S extends Plain, O = unknown>(
  query: SystemFactsQueryDefinition<F, S, O>,
): FactQuery<F, S, O> =>
  defineTextQuery<F, S, Sections, O>({
    subject: query.subject,
    files: (subject) => query.files(subject).map((path) => [path, true]),
    extraQuery: {
      buildScript(subjects) {
        const sections = buildSectionsScript(query.buildScript(subjects));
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

/** Memoizes a parser, so that a response that covers several objects is only parsed once. */
export function memoizeParser<K extends object, T>(parse: (response: K) => T): (response: K) => T {
  const results = new WeakMap<K, T>();
  return (response) => results.getOrInsertComputed(response, () => parse(response));
}
