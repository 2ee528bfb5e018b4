/**
 * @module Claims the files of a step whose settings do not list them, such as the files of an archive. The plan lists them
 * on the host. If that is not possible, for example before a download, a conflict is detected once the step reports a file
 * as changed and is about to restore it.
 */
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import type { Claim } from "../../model/claim.ts";
import { HostModel, type StepClaim } from "../../model/host-model.ts";
import { containsKey, getFileKey, getKeyPath, getProperty, type Key, propertyKey } from "../../model/key.ts";
import { knownStrings } from "../../resources/framework/known-setting-values.ts";
import { kinds } from "../../resources/index.ts";
import { getNameBelow } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries, isConfigurable } from "../../values/schema/schema.ts";
import { isNull } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type DeclaredInstance, type ModelStep, mayChangeHost } from "../claims/model-step.ts";
import type { Provider } from "../provider.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type Change, isCompared } from "./change.ts";
import { isKeptEdit } from "./is-kept-edit.ts";
import { PlannedLinks } from "./planned-links.ts";

function canListFiles({ type }: DeclaredInstance): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && kind.delivery?.listFiles !== undefined;
}

/** Returns the result of `claimUnlistedFiles` if the step restores those files. */
const findUnlistedFiles = ({ instance, claims }: ModelStep): Claim | undefined =>
  canListFiles(instance)
    ? claims.find(
        ({ role, key, isInitialOnly }) =>
          role === "delivers" && getProperty(key) === undefined && !isInitialOnly,
      )
    : undefined;

/** Returns the claims on the properties that all unlisted files of a step have. */
const listProperties = ({ step, claim: files }: StepClaim<ModelStep>): readonly Claim[] =>
  step.claims.filter((claim) => claim !== files && containsKey(files.key, claim.key));

/**
 * Adds `deliveredFiles` to each instance whose files another instance may replace. No host is queried for two instances
 * that are both unchanged.
 */
export async function withDeliveredFiles(
  changes: readonly Change[],
  { listDeliveredFiles }: Pick<Provider, "listDeliveredFiles">,
): Promise<readonly Change[]> {
  if (listDeliveredFiles === undefined || !changes.some(canListFiles)) return changes;
  const own = changes.filter((change) => !change.outside && isCompared(change));
  const contested = new Set(
    [...Map.groupBy(own, ({ after }) => getDeclaredRoute(getSshBlock(after))).values()].flatMap(
      listContested,
    ),
  );
  if (contested.size === 0) return changes;
  return Promise.all(
    changes.map(async (change) =>
      contested.has(change)
        ? { ...change, deliveredFiles: await listDeliveredFiles(change.type, change.after) }
        : change,
    ),
  );
}

function listContested(changes: readonly Change[]): readonly Change[] {
  if (!changes.some(canListFiles) || !changes.some(mayChangeHost)) return [];
  const steps = new PlannedLinks().resolve(changes);
  const model = new HostModel(steps);
  const deliverers = steps.flatMap((step) => {
    const claim = findUnlistedFiles(step);
    return claim === undefined ? [] : [{ step, claim }];
  });
  const contested = deliverers.flatMap((files) => {
    const root = getFileKey(files.claim.key);
    return [
      ...model.at(root).filter(({ claim }) => claim.scope === "recursive"),
      ...model.below(root),
    ].flatMap((other) => (mayReplace(files, other) ? [files.step, other.step] : []));
  });
  return changes.filter((change, i) => canListFiles(change) && contested.includes(steps[i]!));
}

function mayReplace(files: StepClaim<ModelStep>, other: StepClaim<ModelStep>): boolean {
  const { key, role, edit, scope, value, isInitialOnly } = other.claim;
  if (isInitialOnly || containsKey(files.claim.key, key)) return false;
  if (!files.step.isChanging && !other.step.isChanging) return false;
  const isRival = (own: Claim) => getProperty(own.key) === getProperty(key) && own.value !== value;
  const changesProperties = scope === "recursive" && listProperties(files).some(isRival);
  const changesContent =
    role === "forbids" || role === "delivers" || edit !== undefined || getProperty(key) === "target";
  if (!changesProperties && !changesContent) return false;
  return !isKeptEdit(files, other);
}

/** Adds a claim on each file that a step is known to deliver. */
export function claimDeliveredFiles(step: ModelStep): ModelStep {
  const files = findUnlistedFiles(step);
  if (files === undefined) return step;
  const names = step.instance.deliveredFiles ?? new Set(listChangedFiles(step.instance, files));
  const common = { role: "delivers", setting: files.setting, remedy: files.remedy } as const;
  const properties = listProperties({ step, claim: files });
  const claim = (name: string, key: Key): readonly Claim[] =>
    names.has(name)
      ? [
          { ...common, key },
          ...["content", "target"].map((property) => ({
            ...common,
            key: propertyKey(key, property),
            value: files.key.join(),
            edit: () => undefined,
          })),
          ...properties.map((one) => ({ ...one, key: propertyKey(key, getProperty(one.key)!) })),
        ]
      : [];
  return {
    ...step,
    claims: [
      ...step.claims,
      { ...common, key: getFileKey(files.key), entries: { list: () => [...names], claim } },
    ],
  };
}

function listChangedFiles(
  { type, before, after }: DeclaredInstance,
  { key, configuredKey, setting }: Claim,
): readonly string[] {
  if (before === undefined || isNull(before)) return [];
  // A changed setting may resolve the conflict. Otherwise the next plan reports it.
  const isEdited = attributeEntries(kinds.get(type)!.schema).some(
    ([name, attribute]) =>
      isConfigurable(attribute) && !valuesEqual(getFields(before)!.get(name)!, getFields(after)!.get(name)!),
  );
  const root = getKeyPath(configuredKey ?? key)!;
  return isEdited
    ? []
    : knownStrings(plainObject(before)[setting]).map((name) => getNameBelow(root, name) ?? name);
}
