/** @module Applies the rule of `protect-secrets.ts` to the operations of a step that is being applied. */

import { withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { inspectLocalFiles, noLocalFiles } from "../read/local-files.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listCopiedKeys } from "./copied-keys.ts";
import { protectSecrets } from "./protect-secrets.ts";

/** Calls {@link protectSecrets} with the configuration of an apply request. */
export async function protectStepSecrets(
  work: DecodedStep,
  facts: unknown,
  operations: readonly Operation[],
): Promise<readonly Operation[]> {
  const { context, kind, request, stored } = work;
  const puts = operations.filter((one) => one.do === "put");
  if (puts.length === 0) return operations;
  const config = withSensitiveSettings(plainObject(request.config), request.sensitivePaths);
  const copiesFile =
    getPathTraits(kind.schema).isFile && puts.some(({ content }) => !Buffer.isBuffer(content));
  const local = copiesFile
    ? await inspectLocalFiles(kind, request.config, context.ansibleScans)
    : noLocalFiles;
  const copiedKeys = listCopiedKeys(kind, config, local);
  return protectSecrets(work, { kind, config, prior: stored, facts, operations, copiedKeys });
}
