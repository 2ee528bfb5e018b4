/** @module Implements `conn3x graph`, which prints the resource dependency graph. */
import { providerSchema } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { buildResourceGraph, type ResourceGraphNode } from "../../engine/index.ts";
import { displayName } from "../../values/step-name.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { readConfiguration } from "../configuration/configuration.ts";

export async function runGraph({ terminal }: CommandContext): Promise<ExitCode> {
  const { configuration } = await readConfiguration({ lists: [] });
  const found = buildResourceGraph(configuration, providerSchema);
  const diagnostics = hasErrors(configuration.diagnostics) ? configuration.diagnostics : found.diagnostics;
  terminal.report(diagnostics.filter(({ severity }) => severity === "error"));
  if (hasErrors(diagnostics)) return 1;
  terminal.data(formatDot(found.graph));
  return 0;
}

/** Formats the graph in Graphviz's DOT language. Each edge points from a resource to one of its dependencies. */
function formatDot(graph: ReadonlyMap<string, ResourceGraphNode>): string {
  const nodes = [...graph].map(
    ([address, { subject }]) => `  ${quoteDotId(address)} [label=${quoteDotId(displayName(subject))}];\n`,
  );
  const arrows = [...graph].flatMap(([address, { after }]) =>
    after.map((other) => `  ${quoteDotId(address)} -> ${quoteDotId(other)};\n`),
  );
  return `digraph G {\n  rankdir = "RL";\n  node [shape = rect, fontname = "sans-serif"];\n${nodes.join("")}${arrows.join("")}}\n`;
}

const quoteDotId = (text: string): string => `"${text.replace(/["\\]/g, "\\$&")}"`;
