/** @module Finds the sensitive values that a state contains, for `conn3x state list -secrets`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { instanceAddress } from "../../values/address.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { children, getPath, isElements } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import { readSensitivePaths } from "./sensitive-paths.ts";
import type { StateFile, UnmanagedStateResource } from "./state.ts";
import { decodeStoredInstance, type StoredInstance } from "./stored-instances.ts";

/** A resource instance or an output that holds sensitive values. It does not include the values. */
export interface StoredSecrets {
  /** The address of the instance, or `output.NAME`. */
  readonly address: string;
  /** The sorted paths of the sensitive attributes, such as `environment["TOKEN"]`. It is never empty. */
  readonly attributes: readonly string[];
}

/**
 * Returns the instances and outputs that hold sensitive values. Attributes that are derived from a sensitive value, such
 * as its unsalted hash, are included.
 * @param file the state, if its outputs and the resources of other providers are searched too
 * @param report receives an error for each instance that cannot be decoded
 */
export const findStoredSecrets = (
  instances: readonly StoredInstance[],
  file: StateFile | undefined,
  report: (problem: Diagnostic) => void,
): readonly StoredSecrets[] => [
  ...findInstanceSecrets(instances, report),
  ...(file ? findOtherSecrets(file) : []),
];

function findInstanceSecrets(
  instances: readonly StoredInstance[],
  report: (problem: Diagnostic) => void,
): readonly StoredSecrets[] {
  return instances.flatMap((instance) => {
    const decoded = decodeStoredInstance(instance);
    if ("severity" in decoded) {
      report(decoded);
      return [];
    }
    const { value, paths } = unmarkDeep(decoded);
    return toEntries(
      instance.address,
      paths.map(({ path }) => path).filter((path) => hasContent(getPath(value, path))),
    );
  });
}

/** Returns the sensitive outputs, and the instances of other providers that the state marks as sensitive. */
const findOtherSecrets = ({ foreign, outputs }: StateFile): readonly StoredSecrets[] => [
  ...foreign.flatMap(findForeignSecrets),
  ...[...outputs]
    .filter(([, { sensitive }]) => sensitive)
    .map(([name]) => ({ address: `output.${name}`, attributes: ["value"] })),
];

/** The fields of an instance in a state file that are needed here. Another program wrote them, so any may be missing. */
interface ForeignInstance {
  readonly index_key?: string | number;
  readonly attributes?: Readonly<Record<string, unknown>>;
  readonly sensitive_attributes?: unknown;
}

/** The schemas of other providers are not available, so only the top-level attribute of each path is checked for null. */
function findForeignSecrets({ address, json }: UnmanagedStateResource): readonly StoredSecrets[] {
  const { instances } = JSON.parse(json) as { readonly instances?: readonly ForeignInstance[] };
  return (instances ?? []).flatMap(({ index_key: key, attributes, sensitive_attributes: marked }) => {
    const paths = readSensitivePaths(JSON.stringify(marked ?? []))
      .map(({ path }) => path)
      .filter(([step]) => step !== undefined && "attribute" in step && attributes?.[step.attribute] !== null);
    return toEntries(instanceAddress(address, key), paths);
  });
}

const toEntries = (address: string, paths: readonly Path[]): readonly StoredSecrets[] =>
  paths.length === 0 ? [] : [{ address, attributes: paths.map(formatPath).sort() }];

/** Checks whether a value is more than null, an empty string or a collection of those. Unset settings are marked too. */
function hasContent(value: Value | undefined): boolean {
  if (value === undefined || isNull(value)) return false;
  const { data } = value;
  return isElements(data) || isEntries(data) ? [...children(value)].some(hasContent) : data !== "";
}
