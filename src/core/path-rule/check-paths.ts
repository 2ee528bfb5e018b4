/** @module Applies the rule for paths that other users control to the declared paths of an instance. See `docs/security.md`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { type ReadPurpose, type ReadResult, unreadable } from "../../resources/framework/fact-query.ts";
import { isLiveRead, type StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { type DeclaredPath, listDeclaredPaths } from "./list-declared-paths.ts";
import { type PathVerdict, pathRuleQuery } from "./path-rule-query.ts";

/** A declared path with the result of its check. */
export type CheckedPath = DeclaredPath & PathVerdict;

const readable = { type: "path_rule", read: { query: pathRuleQuery } };

/**
 * Checks the paths that a configuration names. The query shares its round trip with the other reads of the same tick.
 * @throws HostError if the host cannot be queried
 */
export const checkPaths = (
  { facts }: ProviderContext,
  session: ReadOnlySession,
  schema: ResourceSchema,
  config: PlainObject,
): Promise<readonly CheckedPath[]> =>
  Promise.all(
    listDeclaredPaths(schema, config).map(async (declared) => {
      const found = await facts.read(session, readable, { ...declared }, "plan_check");
      if (found.state === "present") {
        const { path, shownAs = path } = declared;
        const { refusal } = found.facts;
        if (!refusal?.startsWith(`${path} `)) return { ...declared, ...found.facts };
        return { ...declared, ...found.facts, refusal: shownAs + refusal.slice(path.length) };
      }
      return {
        ...declared,
        refusal: `${declared.path} ${found.state === "absent" ? "is missing" : found.why}`,
      };
    }),
  );

/** Returns the reason why the first refused path must not be used, or undefined if all paths have passed. */
export const findRefusal = (paths: readonly CheckedPath[]): string | undefined =>
  paths.find(({ refusal }) => refusal !== undefined)?.refusal;

/** Returns the error for a refused path. */
export const unsafePathError = (refusal: string): Diagnostic =>
  errorDiagnostic("unsafe-path", "Unsafe path", `${refusal}.`);

/**
 * Like {@link checkPaths}, for an action or a data source that is about to run.
 * @throws InstanceFailure if a path is refused
 */
export async function assertSafePaths(...request: Parameters<typeof checkPaths>): Promise<void> {
  const refusal = findRefusal(await checkPaths(...request));
  if (refusal !== undefined) throw new InstanceFailure(unsafePathError(refusal));
}

/** Reads the object of a step. The result of a read such as `find` is used without an apply, so its paths are checked too. */
export function readChecked(
  context: ProviderContext,
  session: ReadOnlySession,
  kind: StepKind,
  settings: PlainObject,
  purpose: ReadPurpose,
): Promise<ReadResult<unknown>> {
  const reading = context.facts.read(session, kind, settings, purpose);
  if (!isLiveRead(kind)) return reading;
  return Promise.all([reading, checkPaths(context, session, kind.schema, settings)]).then(
    ([found, paths]) => {
      const refusal = findRefusal(paths);
      return refusal === undefined ? found : unreadable(`was not read: ${refusal}`, "unsafe-path");
    },
  );
}
