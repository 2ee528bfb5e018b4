/**
 * @module Builds the compiler metadata for the settings of a step that are not part of its object:
 *
 *     execution = { attempts = 3, interval = "10s", ignore_errors = var.optional, sequence = "web/users" }
 *
 * For `exclude_hosts`, it also has the key of an `instance` with `run_on`, and the `used_results` of the step.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { Resource } from "../model.ts";

/** Builds the value for a step or handler. Returns undefined if it has none of the settings. */
export function buildExecutionSettings(resource: Resource, build: SyntaxNodeBuilder): Expression | undefined {
  const { retries, ignoreErrors, isSequential, circuit, member, runOn, runOnce, isShared, usedResults } =
    resource.origin!;
  const servesOneHost = runOn !== undefined && !isShared && !runOnce;
  const value = build.object({
    ...(retries && { attempts: retries.attempts ?? build.nullValue() }),
    ...(retries?.interval && { interval: retries.interval }),
    ...(ignoreErrors && { ignore_errors: ignoreErrors }),
    ...(isSequential && { sequence: build.string(`${circuit}/${member}`) }),
    ...(servesOneHost && { instance: build.path("each", "key") }),
    ...(usedResults && { used_results: build.string(usedResults.join(" ")) }),
  });
  return value.items.length === 0 ? undefined : value;
}
