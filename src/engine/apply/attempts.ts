/** @module Evaluates a step's `retries` and `ignore_errors` settings into a retry policy. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import type { BigFloat } from "../../values/big-float.ts";
import type { Value } from "../../values/value.ts";
import { isWhollyKnown } from "../../values/walk.ts";
import { durationOf, notADuration } from "../evaluate/hosts/fleet.ts";
import type { Self } from "../evaluate/names/self.ts";
import type { World } from "../evaluate/names/world.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

export interface Attempts {
  /** The maximum number of attempts, including the first. */
  readonly count: number;
  /** The delay between attempts, in milliseconds. */
  readonly interval: number;
  readonly ignoreErrors: boolean;
}

export type AttemptsResult =
  | { readonly attempts: Attempts; readonly problems?: undefined }
  | { readonly attempts?: undefined; readonly problems: readonly Diagnostic[] };

const once: Attempts = { count: 1, interval: 0, ignoreErrors: false };

/** The default values for the settings of a `retries` block. */
const standard = { count: 3, interval: 5000 };

/**
 * Evaluates the retry policy of an instance.
 *
 * @param unknown how to treat an unknown value: `error` reports it, and `passed` uses the setting's default
 */
export function attemptsOf(
  { loaded }: Pick<PlannedInstance, "loaded">,
  self: Self,
  world: World,
  unknown: "error" | "passed" = "error",
): AttemptsResult {
  const { retries, ignoreErrors } = loaded?.resource.origin ?? {};
  if (retries === undefined && ignoreErrors === undefined) return { attempts: once };
  const problems: Diagnostic[] = [];
  const read = <T>(
    expression: Expression | undefined,
    instead: T,
    understand: (value: Value) => T | undefined,
    wrong: (range: Expression) => Diagnostic,
  ): T => {
    if (expression === undefined) return instead;
    const { value, diagnostics } = evaluate(expression, world.scope(self, undefined, loaded?.module));
    problems.push(...diagnostics);
    if (value.data === null || (unknown === "passed" && !isWhollyKnown(value))) return instead;
    const understood = diagnostics.length > 0 ? instead : understand(value);
    if (understood === undefined) problems.push(wrong(expression));
    return understood ?? instead;
  };
  const { count, interval } = retries === undefined ? once : standard;
  const attempts: Attempts = {
    count: read(retries?.attempts, count, countOf, notACount),
    interval: read(retries?.interval, interval, durationOf, notADuration),
    ignoreErrors: read(
      ignoreErrors,
      false,
      ({ data }) => (typeof data === "boolean" ? data : undefined),
      notAFlag,
    ),
  };
  return problems.length > 0 ? { problems } : { attempts };
}

function countOf({ data }: Value): number | undefined {
  const number =
    typeof data === "string" ? Number(data || Number.NaN) : (data as BigFloat | null)?.toNumber?.();
  return number !== undefined && Number.isInteger(number) && number >= 1 ? number : undefined;
}

const notACount = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-retry-attempts",
    "Invalid number of attempts",
    'The setting "attempts" must be a whole number of at least 1.',
    { range },
  );

const notAFlag = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-boolean",
    'Invalid value for "ignore_errors"',
    'The setting "ignore_errors" must be true or false, and its value must be known by the time the step runs.',
    {
      range,
    },
  );
