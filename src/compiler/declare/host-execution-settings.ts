/**
 * @module Reads the settings that control how changes are rolled out across hosts: `rollout`, `order`, `on_failure`,
 * `on_host_removed`, `on_unreachable` and `concurrent`.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { checkDuration, checkHostCount } from "../check/literal-values.ts";
import type { Rollout } from "../model.ts";
import { type BlockBodyContent, readBody, readSingleBlock } from "./body-reader.ts";
import type { HostExecutionSettings } from "./declaration.ts";
import { executionKeywords, readKeyword } from "./execution-keywords.ts";
import { readLiteralFlag } from "./step.ts";

export const rolloutSettings = ["batch", "max_failures", "pause", "first"];

export const fleetAttributes: readonly string[] = [...Object.keys(executionKeywords), "concurrent"];

export function declareFleet(
  { attributes, blocks }: BlockBodyContent,
  report: DiagnosticCallback,
): HostExecutionSettings {
  const rollout = readSingleBlock(
    blocks.filter((block) => block.type === "rollout"),
    "a circuit",
    report,
  );
  const onHostRemoved = readKeyword(
    attributes.get("on_host_removed"),
    executionKeywords.on_host_removed,
    report,
  );
  return {
    rollout: rollout === undefined ? undefined : declareRollout(rollout, report),
    order: readKeyword(attributes.get("order"), executionKeywords.order, report) ?? "step",
    onFailure: readKeyword(attributes.get("on_failure"), executionKeywords.on_failure, report) ?? "host",
    ...(attributes.has("on_host_removed") && { forgetsRemovedHosts: onHostRemoved === "forget" }),
    ...(onHostRemoved === "retire" && { retiresRemovedHosts: true }),
    ...(readKeyword(attributes.get("on_unreachable"), executionKeywords.on_unreachable, report) ===
      "skip" && {
      skipsUnreachable: true,
    }),
    ...(readLiteralFlag(attributes.get("concurrent"), report) && { isConcurrent: true }),
  };
}

function declareRollout(block: Block, report: DiagnosticCallback): Rollout {
  const { attributes } = readBody(
    block.body,
    { where: "rollout", attributes: rolloutSettings, nullable: rolloutSettings, blocks: [] },
    report,
  );
  const [batch, maxFailures, pause, first] = rolloutSettings.map((name) => attributes.get(name)?.expression);
  // Validate an empty list as if it were a single batch size, so that `batch = []` is rejected.
  const sizes = batch?.kind === "tuple" && batch.items.length > 0 ? batch.items : [batch];
  for (const size of sizes) checkHostCount(size, 1, report);
  checkHostCount(maxFailures, 0, report);
  checkDuration(pause, report);
  return { batch, maxFailures, pause, first };
}
