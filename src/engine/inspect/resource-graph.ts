/**
 * @module Builds the dependency graph of a configuration's resources, without reading the state or contacting hosts.
 */
import type { Configuration } from "../../compiler/index.ts";
import type { ProviderSchema } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { loadForEvaluation } from "../evaluate/load-configuration.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { getInstanceSubject, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";

export interface ResourceGraphNode {
  readonly subject: InstanceIdentity;
  /** The addresses of the resource's direct dependencies, omitting any that another dependency already implies. */
  readonly after: readonly string[];
}

/** Builds the resource graph. The nodes are keyed by address, with dependencies first. */
export function buildResourceGraph(
  configuration: Configuration,
  schema: ProviderSchema,
): {
  readonly graph: ReadonlyMap<string, ResourceGraphNode>;
  readonly diagnostics: readonly Diagnostic[];
} {
  const problems = new DiagnosticCollector();
  const planTime = new Date();
  const functions = createFunctions(configuration.directory, { planTime });
  const { resources } = loadForEvaluation(
    { configuration, schema, variables: [], functions, planTime, unset: "unknown" },
    problems,
  );
  const graph = new Map(
    [...resources].map(([address, { resource, after }]) => {
      const isImplied = (one: string) =>
        after.some((other) => other !== one && resources.get(other)?.predecessors.includes(one));
      const subject = getInstanceSubject(resource, address, undefined);
      return [address, { subject, after: after.filter((one) => !isImplied(one)) }] as const;
    }),
  );
  return { graph, diagnostics: problems.all };
}
