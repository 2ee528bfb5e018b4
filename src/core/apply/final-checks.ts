/** @module Runs the checks that steps have requested for the end of the apply, when all handlers have run. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { HostError } from "../../host/ssh/index.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { queryHost } from "../hosts/query-host.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { ConvergeResult } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";

/** The time limit of one check, in seconds. */
const timeout = 120;

/** Records the check that a successful step requests. A host runs each check once. */
export function requestFinalCheck(
  { context, kind, session, request, desired }: DecodedStep,
  { facts, idle }: ConvergeResult,
): void {
  const check = kind.execution?.finalCheck?.({
    settings: withDefaults(kind, desired),
    facts,
    changed: !idle,
  });
  if (check === undefined) return;
  const host = request.instance?.host ?? session.login.host;
  const address = request.instance?.address;
  context.finalChecks.set(`${getRoute(session)}\n${check.script.text}`, {
    check,
    session,
    host,
    address,
  });
}

/** Implements `Provider.runFinalChecks`. A host that can no longer be reached is omitted. */
export async function runFinalChecks(context: ProviderContext): Promise<readonly Diagnostic[]> {
  const pending = [...context.finalChecks.values()];
  context.finalChecks.clear();
  if (context.stopping.aborted) return [];
  const results = await Promise.all(
    pending.map(async ({ check: { script, report }, session, host, address }) => {
      try {
        const written = { purpose: "check the host after the apply" };
        const { stdout } = await queryHost(session, { type: "slow", script, timeout }, { written });
        return [{ report, host, address, output: stdout.toString("utf8") }];
      } catch (error) {
        if (error instanceof HostError) return [];
        throw error;
      }
    }),
  );
  return [...Map.groupBy(results.flat(), ({ report }) => report)].flatMap(([report, own]) =>
    // A warning covers all hosts, and points to the first step that requested the check.
    report(own).map((warning) => ({ ...warning, ...(own[0]!.address && { address: own[0]!.address }) })),
  );
}
