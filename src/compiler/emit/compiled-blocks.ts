/** @module Lists the OpenTofu blocks that each `circuit` block compiles to, in output order. */
import { basename } from "node:path";
import { findProgramLocation } from "../../diagnostics/program-location.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { hostNamesLocal, sshSettingsLocal } from "../calls/module-interface-names.ts";
import { createSensitivityTest } from "../check/may-be-sensitive.ts";
import { withoutTrustedArgument } from "../declare/opentofu-blocks/remote-state-schema.ts";
import {
  delegationHostsLocalName,
  hostsLocalName,
  inheritedHostsLocalName,
  moduleHostsLocalName,
  orderedHostsLocalName,
} from "../generated-names.ts";
import { withAttribute } from "../lower/step-or-handler.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Circuit, Configuration, ParsedFile } from "../model.ts";
import { rewriteCircuitHosts } from "../per-host/circuit-hosts-references.ts";
import { rewriteCircuitSteps } from "../per-host/circuit-steps-references.ts";
import { barrierType, buildBarrierInput, getBarrierName } from "../removal-barrier.ts";
import { getSourceType } from "../source/configuration-files.ts";
import { rewriteConcealedReferences } from "./concealed-references.ts";
import { buildExecutionSettings } from "./execution-settings.ts";
import { hoistLoops } from "./hoist-loops.ts";
import { buildOrderCheck } from "./order-check.ts";
import { relocateBlock } from "./relocate-block.ts";
import {
  localsBlock,
  moduleBlock,
  movedBlock,
  resourceBlock,
  valueBlock,
  withLabels,
} from "./resource-block.ts";
import { buildSensitiveValues } from "./sensitive-values.ts";
import { shareLogins } from "./share-logins.ts";

/** A block that the compiler generates. */
export interface CompiledBlock {
  readonly block: Block;
  /** The source location that the block was generated from, such as `main.circuit.hcl:12`. */
  readonly origin: string;
}

/**
 * Returns the `*.circuit.hcl` files of a configuration and their JSON equivalents. Only these need compiling, because
 * OpenTofu reads the other files directly. The copy of a module has its own directory, so it needs all files.
 */
export const listCircuitFiles = (configuration: Configuration): readonly ParsedFile[] =>
  configuration.sources.filter(
    (source) => configuration.original !== undefined || getSourceType(source.file.name) === "circuit",
  );

/** Returns the name of the generated file for a source file, such as `main.circuit.tf` for `main.circuit.hcl`. */
export const getOutputName = (source: ParsedFile, format: "hcl" | "json"): string =>
  basename(source.file.name).replace(
    /\.circuit\.hcl(\.json)?$|$/,
    format === "hcl" ? ".circuit.tf" : ".circuit.tf.json",
  );

/**
 * Checks whether a block is specific to Conn3x, and so cannot be copied unchanged into the files generated for
 * OpenTofu.
 */
export const needsCompiling = ({ type }: Block): boolean =>
  ["circuit", "analyzer", "procedure", "fleet"].includes(type);

/**
 * Returns the OpenTofu blocks that a `circuit` block compiles to. They define its hosts, facts, steps, handlers, module
 * calls and moves. An `analyzer` or `procedure` block compiles to nothing, and a `fleet` block to an error.
 */
export function listCompiledBlocks(block: Block, configuration: Configuration): readonly CompiledBlock[] {
  if (block.type === "fleet") return [{ block: buildFleetCheck(block), origin: formatOrigin(block) }];
  const circuit = configuration.circuits.find((one) => one.range === block.header);
  if (circuit === undefined) return [];
  const hosts = configuration.locals.get(hostsLocalName(circuit.name))!;
  const forCalls = [moduleHostsLocalName, orderedHostsLocalName, delegationHostsLocalName].flatMap(
    (getName) => configuration.locals.get(getName(circuit.name)) ?? [],
  );
  const [firstLocal, ...otherLocals] = (circuit.locals ?? []).map((name) => configuration.locals.get(name)!);
  const isFirstCalled = circuit === configuration.circuits.find(({ isCalled }) => isCalled);
  const inherited = (
    isFirstCalled ? [inheritedHostsLocalName, hostNamesLocal, sshSettingsLocal] : []
  ).flatMap((name) => configuration.locals.get(name) ?? []);
  const blocks = [
    ...(isFirstCalled ? buildInterfaceBlocks(configuration) : []),
    localsBlock(hosts, ...inherited, ...forCalls),
    ...(firstLocal === undefined ? [] : [localsBlock(firstLocal, ...otherLocals)]),
    ...buildOrderCheck(circuit, configuration),
    ...shareLogins(buildMemberBlocks(circuit, configuration), circuit),
    ...circuit.moved.filter((moved) => moved.hosts === undefined).map(movedBlock),
  ].map((compiled) => prepareBlock(compiled, configuration));
  return hoistLoops(blocks, configuration).map((one) => ({ block: one, origin: formatOrigin(one) }));
}

/**
 * Builds a local value that fails every plan of OpenTofu and Terraform, which would see none of the instances in the
 * shards. A local value cannot have an error message, so it passes its message to `tobool`, which quotes it.
 */
function buildFleetCheck({ header }: Block): Block {
  const build = buildAt(header);
  const message =
    "The state of this configuration is sharded, so only Conn3x can plan it. To use OpenTofu or Terraform, run 'conn3x shards merge', remove the fleet block and run 'conn3x compile'.";
  return build.block("locals", [
    build.attribute("conn3x_fleet", build.call("tobool", build.string(message))),
  ]);
}

/** Applies the rewrites that a block needs before it is written to the directory of `configuration`. */
export const prepareBlock = (block: Block, configuration: Configuration): Block =>
  relocateBlock(
    rewriteConcealedReferences(
      rewriteCircuitHosts(rewriteCircuitSteps(withoutTrustedArgument(block), configuration)),
    ),
    configuration,
  );

/** Returns the generated `variable` and `output` blocks that let a module run on its caller's hosts. */
const buildInterfaceBlocks = ({ variables, outputs }: Configuration): readonly Block[] =>
  [...variables.values(), ...outputs.values()].filter(({ isGenerated }) => isGenerated).map(valueBlock);

function buildMemberBlocks(circuit: Circuit, configuration: Configuration): readonly Block[] {
  const { resources, calls } = configuration.beforeOverrides ?? {
    resources: configuration.resources,
    calls: [...configuration.modules.values()],
  };
  const modules = new Map(calls.map((call) => [call.name, call]));
  const mayBeSensitive = createSensitivityTest(configuration);
  // An override file can make a setting sensitive, so the argument is built from the merged resource.
  const added = new Map(
    configuration.resources.map((one) => [
      one.address,
      one.origin?.circuit === circuit.name
        ? [buildExecutionSettings(one), buildSensitiveValues(one, mayBeSensitive)]
        : [],
    ]),
  );
  const byAddress = new Map(
    resources.map((one) => {
      const items = added.get(one.address)?.filter((item) => item !== undefined) ?? [];
      const body = items.reduce((own, item) => withAttribute(own, item), one.body);
      return [one.address, items.length > 0 ? { ...one, body } : one];
    }),
  );
  const { facts, sequence } = circuit;
  const barrier = getBarrierName(circuit);
  const members = (facts === undefined ? sequence : [facts, ...sequence]).map((address) => {
    const [type, name = ""] = address.split(".");
    const withOrder = <M extends { readonly dependsOn: readonly string[] }>(member: M): M => {
      const dependsOn = new Set(member.dependsOn);
      // OpenTofu drops a module without changes from the graph of an apply, together with the order that it conveys.
      for (const one of dependsOn)
        for (const earlier of (one.startsWith("module.") && modules.get(one.slice(7))?.dependsOn) || [])
          dependsOn.add(earlier);
      if (
        barrier !== undefined &&
        (address === sequence[0] || (sequence[0]!.startsWith("module.") && dependsOn.has(sequence[0]!)))
      )
        dependsOn.add(`${barrierType}.${barrier}`);
      return { ...member, dependsOn: [...dependsOn] };
    };
    return type === "module"
      ? moduleBlock(withOrder(modules.get(name)!))
      : resourceBlock(withOrder(byAddress.get(address)!), configuration.locals);
  });
  if (barrier === undefined) return members;
  const build = buildAt(circuit.range);
  const block = build.block("resource", [
    build.attribute("input", buildBarrierInput(circuit, configuration)),
  ]);
  return [withLabels(block, [barrierType, barrier]), ...members];
}

/** Formats a source location without its directory, so that the output does not depend on the working directory. */
function formatOrigin(range: SourceRange): string {
  const { file, line } = findProgramLocation(range) ?? {
    file: range.file.name,
    line: range.file.lineOf(range.start),
  };
  return `${basename(file)}:${line}`;
}
