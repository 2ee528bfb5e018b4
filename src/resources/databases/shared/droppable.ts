/**
 * @module `state = "absent"` for databases and their accounts.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { mayWantAbsent, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { asRefusal, lastingObstacle } from "../../framework/obstacles.ts";
import type { Found } from "../../framework/reading.ts";
import { forgetFound } from "./settings.ts";

type DatabaseKind<F> = StepKind<F, PlainObject | null>;

interface Dropping<F> {
  /** The side effect that a plan shows for an object without data. */
  readonly text?: string;
  /** For an object with data: see `DataLoss.location`. */
  readonly dataLocation?: string;
  /** Why an existing one must stay. */
  readonly obstacles: (want: PlainObject, facts: F) => readonly Diagnostic[];
}

/** @param kind knows only objects that are to be present; its `isOurs` says whether one exists, and its `remove` drops it */
export function droppable<F>(
  kind: DatabaseKind<F>,
  { text, dataLocation, obstacles }: Dropping<F>,
): DatabaseKind<F> {
  const exists = (facts: F, object: PlainObject) => kind.isOurs?.(facts, object) === true;
  const problems = (want: PlainObject, facts: F) => (exists(facts, want) ? obstacles(want, facts) : []);
  const drop = (object: PlainObject, found: Found<F>) => {
    const refusals = found.state === "present" ? problems(object, found.facts).map(asRefusal) : [];
    return refusals.length > 0 ? refusals : kind.remove(object, found);
  };
  return {
    ...kind,
    asFound: ["state"],
    isOurs: (facts, object) => wantsAbsent(object) || exists(facts, object),
    observe(facts, object) {
      if (!wantsAbsent(object)) return kind.observe(facts, object);
      return exists(facts, object) ? { ...object, state: "present" } : object;
    },
    plan(diff, local) {
      kind.plan?.(diff, local);
      // A role that comes back must not inherit what the dropped one happened to have, such as being a superuser.
      if (diff.lastApplied("state") === "absent" && diff.get("state") !== "absent" && !diff.isTheirs("state"))
        forgetFound(kind.schema, diff);
    },
    besides: (facts, object) =>
      text && wantsAbsent(object) && exists(facts, object) ? { text: [text], removes: [] } : undefined,
    ...(dataLocation && {
      dataLoss: {
        location: dataLocation,
        onRemoval: (prior) => !wantsAbsent(prior),
        onApply: (want, facts) => mayWantAbsent(want) && (facts === undefined || exists(facts, want)),
      },
    }),
    planCheck: (want, found, around) =>
      wantsAbsent(want) && found.state === "present"
        ? problems(want, found.facts)
        : (kind.planCheck?.(want, found, around) ?? []),
    operate: (want, found, ...rest) =>
      wantsAbsent(want) && found.state === "present" ? drop(want, found) : kind.operate(want, found, ...rest),
    remove: (prior, found) => (wantsAbsent(prior) ? [] : drop(prior, found)),
  };
}

/** @param system matches the names of the server's own databases */
export const droppingDatabase = (system: RegExp): Dropping<unknown> => ({
  dataLocation: "the database",
  obstacles: ({ name }) =>
    system.test(String(name))
      ? [
          lastingObstacle(
            "name",
            "system-database",
            "System database",
            "The server or its clients need this database: it is not dropped.",
          ),
        ]
      : [],
});
