/**
 * @module Generates the second provider configuration, `conn3x.secrets`, which reads the secrets that the default
 * configuration needs.
 *
 * Ephemeral resources and modules select it with a meta-argument. A function call selects it with the form
 * `provider::conn3x::secrets::sops`, which only OpenTofu accepts and only OpenTofu needs, because Terraform calls
 * functions on an unconfigured provider. These calls are therefore in a `.tofu` override file, which Terraform ignores.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { formatText } from "../../lang/hcl/format/format.ts";
import { printBody } from "../../lang/hcl/print/print.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../values/memoize.ts";
import {
  callsProviderFunction,
  findProviderInputs,
  isSecretsReference,
  readsOnlySecrets,
  secretsAlias,
} from "../check/provider-inputs.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { rewriteExpression, visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration } from "../model.ts";
import { overrideSources, secretsFileNames, withHeader } from "../outputs/generated-file-header.ts";
import { getSourceType } from "../source/configuration-files.ts";
import type { EmitOptions } from "./emit-options.ts";
import { withLabels, wrapInBody } from "./resource-block.ts";
import { printSourceCheck } from "./source-check.ts";

type BodyItem = Attribute | Block;

/** The changes that assign the inputs of the provider configuration to `conn3x.secrets`. Each is a partial block. */
interface SecretsProviderUses {
  /** The `ephemeral` and `module` blocks, each with only the meta-argument that selects the configuration. */
  readonly selections: readonly Block[];
  /** The blocks that call provider functions, each with only the arguments and nested blocks that contain a call. */
  readonly calls: readonly Block[];
  /** Whether one of these blocks selects the configuration explicitly. */
  readonly isSelectedByUser: boolean;
}

const findUses = memoize((configuration: Configuration): SecretsProviderUses => {
  const { settings, locals, ephemeralResources, modules } = findProviderInputs(configuration);
  const buildReference = (range: SourceRange) => buildAt(range).path("conn3x", secretsAlias);
  const findProviders = (name: string): Expression | undefined =>
    listBlocks(configuration, "module", name)
      .flatMap(({ body }) => findAttribute(body, "providers") ?? [])
      .at(-1)?.expression;
  const selected = [
    ...ephemeralResources.flatMap(({ provider }) => provider ?? []),
    ...modules
      .map(({ name }) => findProviders(name))
      .flatMap((map) => (map?.kind === "object" ? map.items.map(({ value }) => value) : [])),
  ];
  return {
    selections: [
      ...ephemeralResources
        .filter(({ provider }) => provider === undefined)
        .map(({ type, name, range }) =>
          buildBlock(range, ["ephemeral", type, name], buildArguments({ provider: buildReference(range) })),
        ),
      ...modules
        .filter((call) => readsOnlySecrets(call) && findProviders(call.name) === undefined)
        .map(({ name, range }) => {
          const providers = buildAt(range).object({ conn3x: buildReference(range) });
          return buildBlock(range, ["module", name], buildArguments({ providers }));
        }),
    ],
    calls: [
      ...selectCalls(["provider", "conn3x"], settings),
      ...selectCalls(
        ["locals"],
        locals.flatMap(({ name, expression }) => buildArguments({ [name]: expression })),
      ),
      ...ephemeralResources.flatMap(({ type, name, forEach, count, body }) =>
        selectCalls(
          ["ephemeral", type, name],
          [...buildArguments({ for_each: forEach, count }), ...body.items],
        ),
      ),
      ...modules.flatMap(({ name, forEach, count, inputs }) =>
        selectCalls(
          ["module", name],
          buildArguments({ for_each: forEach, count, ...Object.fromEntries(inputs) }),
        ),
      ),
    ],
    isSelectedByUser: selected.some(isSecretsReference),
  };
});

const buildArguments = (values: Readonly<Record<string, Expression | undefined>>): readonly Attribute[] =>
  Object.entries(values).flatMap(([name, value]) => (value ? [buildAt(value).attribute(name, value)] : []));

const buildBlock = (
  range: SourceRange,
  [type, ...labels]: readonly string[],
  items: readonly BodyItem[],
): Block => withLabels(buildAt(range).block(type!, items), labels);

/** Builds a block from the items that call a provider function. Returns no block if there are no such items. */
function selectCalls(header: readonly string[], items: readonly BodyItem[]): readonly Block[] {
  const calling = items.filter((item) =>
    (item.kind === "block" ? collectBodyExpressions(item.body) : [item.expression]).some(
      callsProviderFunction,
    ),
  );
  return calling.length === 0 ? [] : [buildBlock(calling[0]!, header, calling)];
}

const hasHeader = (block: Block, type: string, labels: readonly string[]): boolean =>
  block.type === type && labels.every((label, index) => block.labels[index]?.value === label);

const listBlocks = (
  { sources }: Configuration,
  type: string,
  ...labels: readonly string[]
): readonly Block[] =>
  sources.flatMap(({ body }) =>
    body.items.filter((item): item is Block => item.kind === "block" && hasHeader(item, type, labels)),
  );

/** Checks whether the engines read the file of a range directly, so that the compiler cannot rewrite it. */
const isInOpenTofuFile = ({ file }: SourceRange): boolean => getSourceType(file.name) !== "circuit";

/**
 * Adds the meta-argument that selects `conn3x.secrets` to a block of a circuit file, if the provider configuration
 * depends on the block. Any other block is returned as it is.
 */
export function withSecretsProvider(block: Block, configuration: Configuration): Block {
  if (block.type !== "ephemeral" && block.type !== "module") return block;
  const labels = block.labels.map(({ value }) => value);
  const selection = findUses(configuration).selections.find((one) => hasHeader(one, block.type, labels));
  if (selection === undefined) return block;
  return { ...block, body: { ...block.body, items: [...selection.body.items, ...block.body.items] } };
}

/**
 * Generates the file that declares `conn3x.secrets` and the override file for OpenTofu. Both use the HCL syntax.
 * The first file also checks the `.tf` files from which the provider configuration has copied an expression.
 *
 * @param prepare applies the rewrites that every generated block needs
 * @returns the file contents, keyed by file name. Files without content are omitted.
 */
export function emitSecretsProvider(
  configuration: Configuration,
  { sourceDirectory }: EmitOptions,
  prepare: (block: Block) => Block,
): ReadonlyMap<string, string> {
  const { selections, calls, isSelectedByUser } = findUses(configuration);
  const isUsed = selections.length + calls.length > 0 || isSelectedByUser;
  const isDeclared = listBlocks(configuration, "provider", "conn3x").some(({ body }) => {
    const alias = findAttribute(body, "alias");
    return alias !== undefined && literalString(alias.expression) === secretsAlias;
  });
  // A copied expression would silently override a later edit of its source. Circuit files have their own check.
  const copied = new Set(
    calls.flatMap(({ body }) => body.items.filter(isInOpenTofuFile).map(({ file }) => file)),
  );
  for (const { name, expression } of configuration.providerSettings)
    if (name === "circuit_hosts" || name === "circuit_groups")
      visitExpression(expression, (node) => {
        if (isInOpenTofuFile(node)) copied.add(node.file);
      });
  const declarations = [
    ...(isDeclared || !isUsed ? [] : [`provider "conn3x" {\nalias = "${secretsAlias}"\n}\n`]),
    ...(sourceDirectory === undefined
      ? []
      : [...copied].map((file) => printSourceCheck(file, sourceDirectory))),
  ];
  const overrides = [...selections.filter(isInOpenTofuFile), ...calls.map(prepare).map(withAliasedCalls)];
  const files = [
    [secretsFileNames.provider, declarations.join("")],
    [secretsFileNames.override, overrides.map((block) => printBody(wrapInBody(block))).join("\n")],
  ] as const;
  const source = configuration.circuits.length > 0 ? overrideSources.circuits : overrideSources.plain;
  return new Map(
    files
      .filter(([, text]) => text !== "")
      .map(([name, text]) => [name, withHeader(source, formatText(text))]),
  );
}

function withAliasedCalls(block: Block): Block {
  const rename = (expression: Expression): Expression =>
    rewriteExpression(expression, (node) =>
      node.kind === "call"
        ? {
            ...node,
            name: node.name.replace(/^provider::conn3x::(?=\w+$)/, `$&${secretsAlias}::`),
            args: node.args.map(rename),
          }
        : undefined,
    );
  const items = block.body.items.map((item) =>
    item.kind === "block" ? withAliasedCalls(item) : { ...item, expression: rename(item.expression) },
  );
  return { ...block, body: { ...block.body, items } };
}

/**
 * Warns about each block in a `.tf` file that Terraform cannot assign to `conn3x.secrets`. Terraform reads no `.tofu`
 * files, and version 1.11 ignores `ephemeral` blocks in override files.
 */
export const findTerraformCycles = (configuration: Configuration): readonly Diagnostic[] =>
  findUses(configuration)
    .selections.filter(isInOpenTofuFile)
    .map((block) => {
      const address = [block.type, ...block.labels.map(({ value }) => value)].join(".");
      return warningDiagnostic(
        "provider-cycle-in-terraform",
        "Terraform will report a dependency cycle",
        `The provider configuration depends on ${address}, which uses the same provider. OpenTofu and the embedded engine accept this. For Terraform, move the block to a circuit file, or add this argument to it:\n\n  ${printBody(block.body).trim()}`,
        { range: block },
      );
    });
