import { splitResourceAddress } from "../../values/address.ts";
import { isNull } from "../../values/value.ts";
import { refreshedToStateInstance } from "../plan/stored/refresh.ts";
import { hasDivision } from "../state/stored-divisions.ts";
import type { ApplyContext } from "./apply-context.ts";

/**
 * Stores which parts of an unchanged file are secret. The state may not have this information yet, and a part can become
 * sensitive without a change of its text. Neither is a reason to plan an update.
 */
export function updateDivisions({ decided, loaded, store }: ApplyContext): void {
  for (const { resource, key, decision, existing, marks } of decided.others) {
    if (decision.action !== "none" || existing === undefined || isNull(existing.object)) continue;
    if (!marks.some(hasDivision) && !existing.marks.some(hasDivision)) continue;
    const current = store.state.get(resource, key);
    if (current === undefined || store.begun.isUpdating(resource, key)) continue;
    const undivided = existing.marks.map(({ division: _, ...mark }) => mark);
    const next = refreshedToStateInstance(
      { ...existing, private: current.private, marks: [...undivided, ...marks.filter(hasDivision)] },
      loaded,
    );
    if (Buffer.compare(next.private, current.private) === 0) continue;
    const { module, type, name } = splitResourceAddress(resource);
    store.put(type, name, { ...current, private: next.private, sensitivePaths: next.sensitivePaths }, module);
  }
}
