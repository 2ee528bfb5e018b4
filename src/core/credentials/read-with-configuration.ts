/**
 * @module Reads an object during its plan if the refresh lacked its credentials. That happens if the provider's
 * configuration cannot contain them, for example because they come from another resource.
 */

import { getSshBlock } from "../../host/login/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import { isNull } from "../../values/value.ts";
import type { PriorCorrection } from "../host-lifecycle/prior-correction.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { readResource } from "../read/read-resource.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { restoreCredentials } from "./restore-credentials.ts";

/** Returns the result of the read, or undefined if the refresh had the credentials or the configuration lacks them too. */
export async function readWithConfiguration(
  context: ProviderContext,
  { type, prior, config, priorPrivate }: Pick<PlanRequest, "type" | "prior" | "config" | "priorPrivate">,
): Promise<PriorCorrection | undefined> {
  const kind = context.kinds.get(type)!;
  if (credentialSettings(kind.schema).length === 0 || isNull(prior) || isNull(config)) return undefined;
  const instance = { prior, private: priorPrivate };
  if (!(await restoreCredentials(context, kind, instance, "refresh")).isIncomplete) return undefined;
  const login = getSshBlock(config);
  if (isSkippedByCondition(getFields(config)!) || login === undefined || !isWhollyKnown(login))
    return undefined;
  const read = await readResource(
    context,
    { type, current: prior, private: priorPrivate, login },
    "again",
    config,
  );
  const { diagnostics } = read;
  if (read.unread) return { diagnostics };
  if (isNull(read.state)) return { isMissing: true, diagnostics };
  const isCurrent = read.state === prior && !decodePrivate(kind.schema, read.private).unsettled;
  return isCurrent ? { diagnostics } : { refreshed: read, diagnostics };
}
