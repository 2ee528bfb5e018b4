/**
 * @module Formats a configuration as `tofu show -json PLANFILE` does, for policy tools that inspect expressions. Each
 * `circuit` block appears as the plain resources that are generated from it.
 * Source: https://opentofu.org/docs/internals/json-format/#configuration-representation
 */
import {
  type Configuration,
  convertLoginToArgument,
  getProviderName,
  type ModuleCall,
  maskSourceCredentials,
  type Resource,
  referToLoopLocals,
  remoteStateSchema,
  remoteStateType,
  type VariableBlock,
} from "../../compiler/index.ts";
import { providerSchema } from "../../core/index.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { createScope } from "../../lang/eval/scope.ts";
import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { typeToJson } from "../../values/json/json.ts";
import type { Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { readConstraint } from "../evaluate/variables/type-constraint.ts";
import { arrayJson, exactJson, objectJson, plainJson } from "./exact-json.ts";
import { bodyJson, expressionJson } from "./expression-json.ts";

const providerName = "conn3x";

/** Formats a configuration as single-line JSON. */
export function configurationJson(configuration: Configuration): string {
  return objectJson({
    provider_config: objectJson(providerConfigsJson(configuration)),
    root_module: moduleJson(configuration),
  });
}

/**
 * Formats the provider configurations as JSON. The default configuration is included even without a `provider` block.
 */
function providerConfigsJson(configuration: Configuration): Record<string, string> {
  const source = getProviderName(configuration);
  const written = configuration.providers.map((block) => [getAlias(block), block] as const);
  const all = written.some(([alias]) => alias === undefined)
    ? written
    : [[undefined, undefined] as const, ...written];
  return Object.fromEntries(all.map(([alias, block]) => providerJson(source, alias, block)));
}

function providerJson(
  source: string,
  alias: string | undefined,
  block: Block | undefined,
): readonly [string, string] {
  const expressions = block === undefined ? "{}" : bodyJson(block.body, providerSchema.provider);
  const json = objectJson({
    name: plainJson(providerName),
    full_name: plainJson(source),
    alias: alias === undefined ? undefined : plainJson(alias),
    expressions: expressions === "{}" ? undefined : expressions,
  });
  return [alias === undefined ? providerName : `${providerName}.${alias}`, json];
}

function getAlias({ body }: Block): string | undefined {
  const alias = findAttribute(body, "alias");
  if (alias === undefined) return undefined;
  const { value } = evaluate(alias.expression, createScope({}));
  return typeof value.data === "string" ? value.data : undefined;
}

function moduleJson(configuration: Configuration): string {
  const { circuits, outputs, resources, modules, variables } = configuration;
  const compiled = resources.map((resource) => {
    const circuit = circuits.find(({ name }) => name === resource.origin?.circuit);
    if (circuit === undefined) return resource;
    const { body } = convertLoginToArgument(resource.body, circuit);
    return referToLoopLocals({ ...resource, body }, configuration);
  });
  return objectJson({
    outputs: mapJson(outputs, ({ description, sensitive, expression }) =>
      objectJson({
        sensitive: sensitive ? "true" : undefined,
        expression: expressionJson(expression),
        description: description === "" ? undefined : plainJson(description),
      }),
    ),
    resources:
      resources.length === 0
        ? undefined
        : arrayJson(compiled.sort((a, b) => (a.address < b.address ? -1 : 1)).map(resourceJson)),
    module_calls: mapJson(modules, callJson),
    variables: mapJson(variables, variableJson),
  });
}

function mapJson<T>(named: ReadonlyMap<string, T>, json: (one: T) => string): string | undefined {
  const texts = [...named].map(([name, one]) => [name, json(one)] as const);
  return texts.length === 0 ? undefined : objectJson(Object.fromEntries(texts));
}

function resourceJson({ address, mode, type, name, body, forEach, count, dependsOn }: Resource): string {
  const isBuiltIn = type === remoteStateType;
  const schema = isBuiltIn
    ? remoteStateSchema
    : (mode === "data" ? providerSchema.dataSources : providerSchema.resources).get(type);
  return objectJson({
    address: plainJson(address),
    mode: plainJson(mode ?? "managed"),
    type: plainJson(type),
    name: plainJson(name),
    provider_config_key: plainJson(isBuiltIn ? "terraform" : providerName),
    expressions: schema === undefined ? "{}" : bodyJson(body, schema),
    schema_version: String(schema?.version ?? 0),
    ...repetitionFields({ forEach, count }),
    depends_on: dependsOnJson(dependsOn),
  });
}

function callJson({ source, configuration, forEach, count, inputs, dependsOn }: ModuleCall): string {
  return objectJson({
    source: source === undefined ? undefined : plainJson(maskSourceCredentials(source)),
    expressions: mapJson(inputs, expressionJson),
    ...repetitionFields({ forEach, count }),
    module: configuration === undefined ? undefined : moduleJson(configuration),
    depends_on: dependsOnJson(dependsOn),
  });
}

const repetitionFields = ({ forEach, count }: Pick<Resource, "forEach" | "count">) => ({
  count_expression: optionalExpressionJson(count),
  for_each_expression: optionalExpressionJson(forEach),
});

const optionalExpressionJson = (expression: Expression | undefined): string | undefined =>
  expression === undefined ? undefined : expressionJson(expression);

const dependsOnJson = (addresses: readonly string[]): string | undefined =>
  addresses.length === 0 ? undefined : plainJson(addresses);

function variableJson(variable: VariableBlock): string {
  const value = defaultValue(variable);
  const type = variable.type && readConstraint(variable.type, new DiagnosticCollector()).type;
  return objectJson({
    type: type === undefined ? undefined : plainJson(typeToJson(type)),
    default: value === undefined ? undefined : exactJson(value),
    description: variable.description === "" ? undefined : plainJson(variable.description),
    sensitive: variable.sensitive ? "true" : undefined,
    ephemeral: variable.ephemeral ? "true" : undefined,
  });
}

/** Evaluates a variable's default value, and converts it to the declared type if possible. */
function defaultValue({ default: written, type }: VariableBlock): Value | undefined {
  if (written === undefined) return undefined;
  const { value } = evaluate(written, createScope({}));
  if (type === undefined) return value;
  const constraint = readConstraint(type, new DiagnosticCollector());
  const converted = convert(constraint.withDefaults(value), constraint.type);
  return isConversionError(converted) ? value : converted.value;
}
