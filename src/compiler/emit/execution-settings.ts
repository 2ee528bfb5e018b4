/**
 * @module Passes the settings of a step that are not part of its object to the provider, in a write-only argument:
 *
 *     execution = { attempts = 3, interval = "10s", ignore_errors = var.optional, sequence = "web/users" }
 *
 * For `exclude_hosts`, it also has the key of an `instance` with `run_on`, and the `used_results` of the step.
 */
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { executionName } from "../../values/schema/attribute-flags.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { isGuardedStep, type Resource } from "../model.ts";

/** Builds the argument for a step or handler. Returns undefined if it has none of the settings. */
export function buildExecutionSettings(resource: Resource): Attribute | undefined {
  const { retries, ignoreErrors, isSequential, circuit, member, runOn, runOnce, isShared, usedResults } =
    resource.origin!;
  const servesOneHost = runOn !== undefined && !isShared && !runOnce;
  // With the start of the step's own range, the argument would receive the step's comments.
  const build = buildAt({ ...resource.range, start: resource.range.end });
  const value = build.object({
    ...(retries && { attempts: retries.attempts ?? build.nullValue() }),
    ...(retries?.interval && { interval: retries.interval }),
    ...(ignoreErrors && { ignore_errors: ignoreErrors }),
    ...(isSequential && { sequence: build.string(`${circuit}/${member}`) }),
    ...(servesOneHost && { instance: build.path("each", "key") }),
    ...(usedResults && { used_results: build.string(usedResults.join(" ")) }),
  });
  if (value.items.length === 0) return undefined;
  return build.attribute(
    executionName,
    isGuardedStep(resource) ? build.call("try", value, build.nullValue()) : value,
  );
}
