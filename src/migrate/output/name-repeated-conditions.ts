import { and, conjuncts } from "../expression/logic.ts";
import type { Member, Unit } from "./unit.ts";

/** The number of characters from which a name is easier to read than the condition. */
const minimumLength = 65;

/**
 * Moves the conditions that several steps start with into local values. A later part of a condition cannot move alone,
 * because it may fail unless the earlier parts are true.
 */
export function nameRepeatedConditions(unit: Unit): void {
  const listStarts = ({ when }: Member) => conjuncts(when).map((_, at, all) => and(...all.slice(0, at + 1)));
  const members = unit.members.filter(({ type, kind }) => /^(step|handler)$/.test(type) && kind !== "manual");
  // A loop without items does not evaluate its condition.
  const starts = members.filter(({ options }) => !options.has("for_each")).flatMap(listStarts);
  const uses = Map.groupBy(starts, ({ source }) => source);
  for (const member of members) {
    const shared = listStarts(member).findLast(({ source }) => (uses.get(source)?.length ?? 0) > 1);
    if (shared === undefined || shared.source.length < minimumLength) continue;
    const subjects = [...shared.source.matchAll(/\b(?:var|local|step|ansible|vars\))\._*(\w+)/g)];
    const named = unit.defineLocal(`${subjects.at(-1)?.[1] ?? "host"}_condition`, shared);
    member.when = and(named, ...conjuncts(member.when).slice(conjuncts(shared).length));
  }
}
