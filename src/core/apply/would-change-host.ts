/** @module Checks whether an apply would change its host, without changing anything. */
import { HostError } from "../../host/ssh/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { ApplyRequest } from "../provider.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { decideOperations, readBeforeApply } from "./converge.ts";
import { decodeStep } from "./decoded-step.ts";

/** Implements `Provider.wouldChangeHost` for the creation of a step or handler. */
export async function wouldChangeHost(context: ProviderContext, request: ApplyRequest): Promise<boolean> {
  const kind = context.kinds.get(request.type)!;
  if (wasSkipped(getFields(request.planned))) return false;
  if (kind.role === "action") return true;
  try {
    const work = decodeStep(context, kind, request);
    const { operations } = await decideOperations(work, await readBeforeApply(work));
    return operations.some((operation) => operation.do !== "wait" && operation.do !== "refuse");
  } catch (error) {
    // The apply reads the host again. It may succeed, so the caller must be prepared for a change.
    if (error instanceof HostError || error instanceof InstanceFailure) return true;
    throw error;
  }
}
