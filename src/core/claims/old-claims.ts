/** @module Converts claims to the forms that the code for ownership and for forecasts still reads. */
import type { Claim as ModelClaim } from "../../model/claim.ts";
import { getKeyPath, getProperty } from "../../model/key.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Occupant } from "../../values/schema/schema.ts";

/** A claim on an object other than a path. Its value is null if the object must not exist. */
export interface Claim extends Pick<ModelClaim, "key" | "scope" | "identifies" | "setting"> {
  readonly value?: string | null | undefined;
  readonly uses?: "existing" | "implicit";
}

/** A claim on a path that no setting names. */
export interface PathClaim extends Pick<Occupant, "leadsTo" | "mustExist"> {
  readonly path: string;
  readonly fileType?: Occupant["fileType"];
  readonly edit?: (content: Buffer) => Buffer;
  readonly listItems?: () => readonly { readonly item: string; readonly edit: (content: Buffer) => Buffer }[];
  readonly setting: string;
}

const listDeclared = (kind: StepKind, object: PlainObject, realNames: RealNames | undefined) =>
  kind.occupies
    .claims?.({ ...toObjectRequest(kind, object), realNames })
    .filter(({ isInitialOnly }) => !isInitialOnly) ?? [];

export const listObjectClaims = (
  kind: StepKind,
  object: PlainObject,
  realNames: RealNames | undefined,
): readonly Claim[] =>
  listDeclared(kind, object, realNames)
    .filter(({ key }) => getKeyPath(key) === undefined)
    .filter(
      ({ key, identifies }) => identifies || key.length > 1 || !/^(?:user|group|unit|package):/.test(key[0]!),
    )
    .map((claim) => ({
      ...claim,
      ...(claim.role === "forbids" && { value: null }),
      ...(/^(?:network|volume):/.test(claim.key[0]!) &&
        claim.role !== "sets" && { uses: claim.role === "needs" ? "existing" : "implicit" }),
    }));

export function listPathClaims(
  kind: StepKind,
  object: PlainObject,
  realNames: RealNames | undefined,
): readonly PathClaim[] {
  const { editedFile, reach } = kind.occupies;
  if (editedFile !== undefined || reach === "paths") return [];
  const all = listDeclared(kind, object, realNames);
  return all.flatMap(({ key, role, value, setting, edit: tryEdit }): readonly PathClaim[] => {
    const [path, property] = [getKeyPath(key), getProperty(key)];
    if (path === undefined) return [];
    if (property !== undefined)
      return property === "type" && value === "link" ? [{ path, setting, fileType: "link" }] : [];
    if (tryEdit === undefined) return role === "needs" ? [{ path, setting, mustExist: true }] : [];
    const edit = (content: Buffer) => tryEdit(content) ?? content;
    const isCreated = all.some((one) => one.role === "creates-if-missing" && getKeyPath(one.key) === path);
    return [{ path, setting, edit, fileType: isCreated ? "file" : "nothing" }];
  });
}
