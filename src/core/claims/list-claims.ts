/** @module Lists the claims of a planned or stored object: those that its kind declares, and those that its ID implies. */

import { isDeepStrictEqual } from "node:util";
import type { Claim } from "../../model/claim.ts";
import { containsKey, getKeyPath, isSameKey, type Key, pathKey, propertyKey } from "../../model/key.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import type { CertificateRenewal } from "../../resources/framework/certificate-renewal.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { hasUnknown } from "../../resources/framework/known-setting-values.ts";
import { removeEdit } from "../../resources/framework/text/file-edit.ts";
import { kinds } from "../../resources/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { removeExtraSlashes, withAncestors } from "../../values/host-path.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { isPlainObject } from "../../values/plain-data.ts";
import { type AttributeSchema, attributeEntries } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { listObjectIds, nameListSettings } from "../objects/object-identity.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** What is known about an object besides its settings. See `ClaimsRequest`. */
export interface ClaimsOptions {
  readonly facts?: unknown;
  readonly wasCreated?: boolean | undefined;
  readonly realNames?: RealNames | undefined;
  readonly isNew?: boolean | undefined;
  /** See `PlanResponse.addSecrets`. */
  readonly addSecrets?: ((planned: PlainObject) => PlainObject) | undefined;
}

/**
 * Returns all claims of an object with its paths resolved, regardless of its condition and its drift policy. The result is
 * empty while a setting that identifies the object is unknown.
 */
export function listClaims(kind: StepKind, value: Value, options: ClaimsOptions = {}): readonly Claim[] {
  const object = plainObject(value);
  const declared = listDeclaredClaims(kind, value, options);
  const keys = listObjectIds(kind.schema, value, options.realNames).map((name) => [`${kind.name}:${name}`]);
  return [...declared, ...keys.flatMap((key) => claimOwnObject(kind, object, key, declared))];
}

/** Returns the claims of an object in the state, which may have sensitivity marks. A skipped step and a handler have none. */
export function listStoredClaims(type: string, object: Value): readonly Claim[] {
  const step = readStoredStep(type, object);
  return step === undefined ? [] : listClaims(step.kind, step.value);
}

/** Like {@link listStoredClaims}, for the renewals of certificate files. */
export function listStoredRenewals(type: string, object: Value): readonly CertificateRenewal[] {
  const step = readStoredStep(type, object);
  return step?.kind.occupies.renewals?.(toObjectRequest(step.kind, plainObject(step.value))) ?? [];
}

function readStoredStep(
  type: string,
  object: Value,
): { readonly kind: StepKind; readonly value: Value } | undefined {
  const kind = kinds.get(type);
  const { value } = unmarkDeep(object);
  if (kind?.role !== "step" || isNull(value) || wasSkipped(getFields(value))) return undefined;
  return { kind, value };
}

/** Like {@link listClaims}, but without the claims that the ID implies. */
export function listDeclaredClaims(
  kind: StepKind,
  value: Value,
  { realNames, addSecrets, ...known }: ClaimsOptions,
): readonly Claim[] {
  const object = plainObject(value);
  const { id, claims, editedFile } = kind.occupies;
  if (id.from.some((name) => kind.schema.attributes[name]?.identity && hasUnknown(object[name]))) return [];
  const complete = addSecrets?.(object) ?? object;
  const realPaths = realNames && getRealPaths(realNames);
  const { ssh } = object;
  const hasTrustedAccounts = isPlainObject(ssh) && Boolean(ssh.trusted_users ?? ssh.trusted_groups);
  if (claims === undefined) return [];
  return claims({
    ...toObjectRequest(kind, complete),
    ...known,
    realNames,
    readLocalFile,
    hasTrustedAccounts,
  })
    .map((claim) =>
      editedFile && claim.edit
        ? { ...claim, undo: (content: Buffer) => removeEdit(kind, complete, content) }
        : claim,
    )
    .map((claim) => (realPaths ? resolvePath(claim, realPaths) : claim));
}

/** Reads a source file that the plan has just hashed. If it has disappeared since, its own step reports that. */
export function readLocalFile(path: string): Buffer | undefined {
  try {
    return readRegularSync(path);
  } catch {
    return undefined;
  }
}

const getRealPaths = (names: RealNames): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(names).flatMap(([name, real]) =>
      real.startsWith("/") ? [[removeExtraSlashes(name), real]] : [],
    ),
  );

function resolvePath(claim: Claim, realPaths: ReadonlyMap<string, string>): Claim {
  const { key, except } = claim;
  const path = withAncestors(getKeyPath(key) ?? "").findLast((one) => realPaths.has(one));
  if (path === undefined) return claim;
  const configured = pathKey(path);
  const real = pathKey(realPaths.get(path)!);
  const toConfiguredKey = (inner: Key): Key =>
    containsKey(real, inner) ? [...configured, ...inner.slice(real.length)] : inner;
  return {
    ...claim,
    key: [...real, ...key.slice(configured.length)],
    configuredKey: key,
    except: except && ((inner) => except(toConfiguredKey(inner))),
  };
}

/** Claims an object and its observed settings. A setting is left out if the kind itself claims parts or properties of the object for it. */
function claimOwnObject(
  kind: StepKind,
  object: PlainObject,
  key: Key,
  declared: readonly Claim[],
): readonly Claim[] {
  const within = declared.filter((claim) => containsKey(key, claim.key));
  const isForbidden = within.some((claim) => claim.role === "forbids" && isSameKey(claim.key, key));
  const covered = [
    ...nameListSettings(kind.schema),
    ...within.flatMap((claim) => (claim.key.length > key.length ? claim.setting : [])),
  ];
  const observed = attributeEntries(kind.schema).filter(
    ([setting, { observed }]) => observed && !covered.includes(setting),
  );
  const properties = observed.flatMap(([setting, attribute]): readonly Claim[] => {
    const value = object[setting] ?? attribute.default;
    if (value === undefined || hasUnknown(value)) return [];
    const text = encode(value);
    const accepts = (other: string) => isEquivalent(attribute, decode(text), decode(other));
    return [{ key: propertyKey(key, setting), role: "sets", value: text, accepts, setting }];
  });
  return isForbidden ? properties : [{ key, role: "sets", identifies: true, setting: "id" }, ...properties];
}

const encode = (value: Plain): string =>
  JSON.stringify(value, (_, one) => (typeof one === "bigint" ? { integer: String(one) } : one));

/** The claim of another kind on the same property may have a value that is not JSON. */
function decode(text: string): Plain {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

function isEquivalent({ equivalent, fits }: AttributeSchema, a: Plain, b: Plain): boolean {
  if (isDeepStrictEqual(a, b) || equivalent?.(a, b) === true) return true;
  if (fits === undefined || typeof a !== "string" || typeof b !== "string") return false;
  return fits(a, b) || fits(b, a);
}
