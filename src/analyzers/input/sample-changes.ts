/** @module Selects the instances that represent a plan, so that the cost of an analysis does not grow with the hosts. */
import type { PlannedChange } from "../../engine/index.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { haveSameData } from "../../values/value-equality.ts";

/** The limit for one step and `for_each` key. A step whose content includes the host's name has a variant for every host. */
const maxVariants = 10;

/** Returns one instance for each distinct planned object of a step. Deletions and other providers' resources are omitted. */
export function sampleChanges(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const variantsByStep = new Map<string, Fields[]>();
  return changes.filter((change) => {
    const { circuit, type, name, ownKey } = change;
    const step = `${circuit} ${type} ${name} ${ownKey}`;
    const variants = variantsByStep.get(step) ?? [];
    if (variants.length === maxVariants || !type.startsWith("conn3x_")) return false;
    const fields = getFields(change.after);
    if (fields === undefined || fields.get("when")?.data === false) return false;
    if (variants.some((variant) => isSameVariant(variant, fields))) return false;
    variantsByStep.set(step, [...variants, fields]);
    return true;
  });
}

type Fields = ReadonlyMap<string, Value>;

/** The login settings that rules check. The others, such as the address, differ between all hosts. */
const checkedLoginSettings = ["host_key_checking", "bastion"];

function isSameVariant(a: Fields, b: Fields): boolean {
  for (const name of a.keys()) if (name !== "ssh" && name !== "revision" && !isSame(a, b, name)) return false;
  const [first, second] = [getLogin(a), getLogin(b)];
  return checkedLoginSettings.every((name) => isSame(first, second, name));
}

const getLogin = (fields: Fields): Fields | undefined =>
  fields.has("ssh") ? getFields(fields.get("ssh")!) : undefined;

function isSame(a: Fields | undefined, b: Fields | undefined, name: string): boolean {
  const first = a?.get(name);
  const second = b?.get(name);
  return first === second || (first !== undefined && second !== undefined && haveSameData(first, second));
}
