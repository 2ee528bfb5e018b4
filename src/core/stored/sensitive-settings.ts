/**
 * @module Records the sensitive settings of an applied step or handler. An engine stores only the sensitive marks of the
 * latest configuration, so after a postponed change they no longer describe the object that a refresh restores (rule P10).
 */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { ApplyRequest, ApplyResponse, PlanRequest } from "../provider.ts";
import { decodePrivate, decodePrivateField, encodePrivateField } from "./private-data.ts";

/** Returns the response of an apply, with the paths of its sensitive settings in the private data. */
export function recordSensitiveSettings(
  schema: ResourceSchema,
  { config, sensitivePaths = [] }: ApplyRequest,
  response: ApplyResponse,
): ApplyResponse {
  const { state, diagnostics, private: bytes } = response;
  if (isNull(state) || isNull(config) || isSkipped(state) || hasErrors(diagnostics)) return response;
  const paths = sensitivePaths.filter((path) => isHiddenOnlyByMark(schema, config, path));
  const sensitive = [...new Set(paths.map(formatPath))].sort();
  if (isSameData(sensitive, decodePrivate(schema, bytes).sensitive ?? [])) return response;
  // The private data of a handler has fields that `encodePrivate` would drop.
  const { sensitive: _, ...others } = decodePrivateField(bytes) ?? {};
  return {
    ...response,
    private: encodePrivateField(sensitive.length > 0 ? { ...others, sensitive } : others),
  };
}

/** Returns the path of a secret in the prior object that the configuration replaces without marking it as sensitive. */
export function findUnmarkedSecret(
  schema: ResourceSchema,
  { prior, priorPrivate, config, sensitivePaths = [] }: PlanRequest,
): string | undefined {
  // The marks are unknown together with a setting, until the apply plans again.
  if (isNull(prior) || !isWhollyKnown(config)) return undefined;
  const marked = sensitivePaths.map(formatPath);
  return decodePrivate(schema, priorPrivate).sensitive?.find((path) => {
    if (marked.some((other) => isWithin(path, other) || isWithin(other, path))) return false;
    const name = getSettingName(path);
    const applied = getFields(prior)!.get(name);
    return applied !== undefined && !valuesEqual(applied, getFields(config)!.get(name)!);
  });
}

function isHiddenOnlyByMark(schema: ResourceSchema, config: Value, path: Path): boolean {
  const name = getSettingName(formatPath(path));
  const attribute = schema.attributes[name];
  if (attribute === undefined || name === "ssh") return false;
  return !attribute.sensitive && !attribute.writeOnly && !isNull(getFields(config)!.get(name)!);
}

const getSettingName = (path: string): string => path.split(/[.[]/, 1)[0]!;

const isWithin = (path: string, ancestor: string): boolean =>
  path === ancestor || path.startsWith(`${ancestor}.`) || path.startsWith(`${ancestor}[`);
