/** @module Detects dependency cycles between resources and local values. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { displayName } from "../../values/step-name.ts";
import { collectResourceExpressions } from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Configuration, ModuleCall, NamedExpression, Resource } from "../model.ts";

/** A dependency of a graph node, with the source range that causes it. */
interface DependencyEdge {
  readonly to: string;
  readonly range: SourceRange;
  /** The cause of the dependency: a `depends_on` element, a reference in an expression, or the order of the steps. */
  readonly source: "depends_on" | "expression" | "order";
}

type DependencyEdgeMap = ReadonlyMap<string, readonly DependencyEdge[]>;

export interface DependencyCycles {
  /** One error for each cycle. The error points to a reference in the cycle and lists all of its nodes. */
  readonly diagnostics: readonly Diagnostic[];
  /** The addresses of all nodes that are part of a cycle, such as `conn3x_file.web__a` or `local.x`. */
  readonly members: ReadonlySet<string>;
}

/** Finds the dependency cycles between the given resources and local values. */
export function findCycles(
  resources: readonly Resource[],
  locals: Iterable<NamedExpression>,
): DependencyCycles {
  const graph = buildGraph(resources, locals);
  const origins = new Map(resources.map(({ address, origin }) => [address, origin]));
  const nodeName = (address: string): string => displayName({ ...origins.get(address), address });
  const diagnostics: Diagnostic[] = [];
  const members = new Set<string>();
  const done = new Set<string>();
  for (const root of graph.keys()) {
    if (done.has(root)) continue;
    // The search is iterative because a long chain of local values could overflow the call stack.
    const trail: CycleSearchFrame[] = [];
    const depths = new Map<string, number>();
    const enter = (node: string): void => {
      depths.set(node, trail.length);
      trail.push({ node, edges: graph.get(node)!, next: 0 });
    };
    enter(root);
    for (let visit = trail.at(-1); visit !== undefined; visit = trail.at(-1)) {
      const edge = visit.edges[visit.next++];
      if (edge === undefined) {
        trail.pop();
        depths.delete(visit.node);
        done.add(visit.node);
        continue;
      }
      const depth = depths.get(edge.to);
      if (depth !== undefined) {
        const cycle = trail.slice(depth);
        const nodes = cycle.map(({ node }) => node);
        const taken = cycle.map(({ edges, next }) => edges[next - 1]!);
        const usesStepOrder = taken.some(
          ({ source, to }, i) =>
            source === "order" && areStepsOfOneCircuit(origins.get(nodes[i]!), origins.get(to)),
        );
        diagnostics.push(cycleError(nodes.map(nodeName), taken, usesStepOrder));
        for (const node of nodes) members.add(node);
      } else if (!done.has(edge.to)) enter(edge.to);
    }
  }
  return { diagnostics, members };
}

/** A frame of the depth-first search: the current graph node and the index of the next dependency to visit. */
interface CycleSearchFrame {
  readonly node: string;
  readonly edges: readonly DependencyEdge[];
  next: number;
}

/**
 * The order of preference for choosing which dependency a cycle error points to. `depends_on` comes first because it
 * only affects ordering, so it is the easiest to remove.
 */
const edgeSourcePriority: readonly DependencyEdge["source"][] = ["depends_on", "expression", "order"];

/** Distinguishes the order of steps from the other `order` edges, which involve handlers or connect two circuits. */
const areStepsOfOneCircuit = (a: Resource["origin"], b: Resource["origin"]): boolean =>
  a?.role === "step" && b?.role === "step" && a.circuit === b.circuit;

function cycleError(
  nodes: readonly string[],
  edges: readonly DependencyEdge[],
  usesStepOrder: boolean,
): Diagnostic {
  const { range } = edgeSourcePriority.flatMap(
    (source) => edges.find((edge) => edge.source === source) ?? [],
  )[0]!;
  const advice = usesStepOrder
    ? "Each step implicitly depends on the previous step. Remove one of the explicit references to break the cycle."
    : "Remove one of these dependencies to break the cycle.";
  return nodes.length === 1
    ? errorDiagnostic(
        "self-reference",
        `${nodes[0]} refers to itself`,
        "An object cannot depend on its own value. Remove the reference.",
        { range },
      )
    : errorDiagnostic(
        "dependency-cycle",
        "Dependency cycle",
        `${[...nodes, nodes[0]].join(" depends on ")}. ${advice}`,
        { range },
      );
}

function buildGraph(
  resources: readonly Resource[],
  locals: Iterable<NamedExpression>,
  modules: Iterable<ModuleCall> = [],
): DependencyEdgeMap {
  const calls = [...modules].map((call) => ({ ...call, address: `module.${call.name}` }));
  const parts = new Map<string, readonly Expression[]>();
  for (const resource of resources) parts.set(resource.address, collectResourceExpressions(resource));
  for (const local of locals) parts.set(`local.${local.name}`, [local.expression]);
  for (const { address, inputs } of calls) parts.set(address, [...inputs.values()]);
  const graph = new Map<string, readonly DependencyEdge[]>();
  for (const [node, expressions] of parts) {
    graph.set(
      node,
      expressions.flatMap((expression) => findReferenceEdges(expression, parts)),
    );
  }
  for (const { address, dependsOn, dependsOnRanges, range } of [...resources, ...calls]) {
    const ordered = dependsOn
      .filter((to) => parts.has(to))
      .map((to): DependencyEdge => {
        const item = dependsOnRanges?.get(to);
        return { to, range: item ?? range, source: item === undefined ? "order" : "depends_on" };
      });
    graph.set(address, [...graph.get(address)!, ...ordered]);
  }
  return graph;
}

/** Returns a function that lists the direct and indirect dependencies of some resources and module calls, and these. */
export function listDependencies({
  resources,
  locals,
  modules,
}: Configuration): (addresses: readonly string[]) => ReadonlySet<string> {
  const graph = buildGraph(resources, locals.values(), modules.values());
  return (addresses) => {
    const found = new Set(addresses);
    for (const node of found) for (const { to } of graph.get(node) ?? []) found.add(to);
    return found;
  };
}

function findReferenceEdges(
  expression: Expression,
  known: ReadonlyMap<string, unknown>,
): readonly DependencyEdge[] {
  const found: DependencyEdge[] = [];
  visitExpression(expression, (node, bound) => {
    if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return;
    const to = `${node.object.name}.${node.name}`;
    if (known.has(to) && !bound.has(node.object.name)) found.push({ to, range: node, source: "expression" });
  });
  return found;
}
