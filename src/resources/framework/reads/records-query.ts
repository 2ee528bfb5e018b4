/** @module Provides `defineRecordsQuery`, for reads whose script prints one record for each step. */

import type { Script } from "../../../host/shell/script.ts";
import type { Plain } from "../../../values/plain-data.ts";
import type { FactQuery, ReadResult } from "../fact-query.ts";
import { buildRecordsScript, parseRecords, type Sections } from "../query-output-sections.ts";

/** Defines a query that prints one record for each lookup key. The response is not logged, because it may be secret. */
export const defineRecordsQuery = <F, Q extends Plain, O>(query: {
  readonly subject: (settings: O) => Q;
  /** The shell functions that the records use. */
  readonly functions?: Script;
  readonly print: (subject: Q) => Script;
  readonly parse: (record: Sections, subject: Q) => ReadResult<F>;
}): FactQuery<F, Q, O> => ({
  subject: query.subject,
  hidesResponse: true,
  buildScript: (subjects) => buildRecordsScript(subjects.map(query.print), query.functions),
  parse: (stdout, subjects) =>
    parseRecords(stdout, subjects.length).map((record, i) => query.parse(record, subjects[i]!)),
});
