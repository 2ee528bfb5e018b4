/**
 * @module Identifies OpenTofu blocks that only external engines support, and explains why the embedded engine rejects
 * them.
 */

import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { describeLiteral } from "../check/literal-values.ts";
import { isEmptyAlias, isSecretsReference } from "../check/provider-inputs.ts";
import { remoteStateType } from "../declare/opentofu-blocks/remote-state-schema.ts";
import { maskSourceCredentials, parseRemoteSource } from "../packages/remote-source.ts";
import { findSourceExpression, isLocalSource, isUnprefixedPath, readModuleSource } from "./module-source.ts";
import { checkRequiredVersion } from "./required-version.ts";

/** The block types that are allowed at the top level of a file. */
export const topLevelTypes: readonly string[] = [
  "circuit",
  "variable",
  "locals",
  "output",
  "provider",
  "resource",
  "data",
  "module",
  "check",
  "moved",
  "removed",
  "import",
  "ephemeral",
  "terraform",
  "tofu",
  "analyzer",
  "procedure",
  "fleet",
];

const isConn3xType = (label: string | undefined): boolean => label?.startsWith("conn3x_") ?? false;

const isSupportedDataSource = ({ labels: [type] }: Block): boolean =>
  isConn3xType(type?.value) || type?.value === remoteStateType;

/** Returns the reason why the embedded engine does not support a block, or undefined if the block is supported. */
export function explainUnsupportedBlock(block: Block): string | undefined {
  switch (block.type) {
    case "resource":
      return isConn3xType(block.labels[0]?.value)
        ? explainUnsupportedResource(block)
        : otherProviderReason(block);
    case "data":
      if (!isSupportedDataSource(block)) return otherProviderReason(block);
      return hasItem(block, "attribute", "provider")
        ? notSupportedReason("Multiple provider configurations")
        : undefined;
    case "ephemeral":
      return isConn3xType(block.labels[0]?.value)
        ? explainUnsupportedEphemeral(block)
        : otherProviderReason(block);
    case "provider":
      return block.labels[0]?.value === "conn3x"
        ? explainUnsupportedProvider(block)
        : otherProviderReason(block);
    case "module":
      return explainUnsupportedModule(block);
    case "import":
      return hasItem(block, "attribute", "provider")
        ? notSupportedReason("Multiple provider configurations")
        : undefined;
    case "check":
      return explainUnsupportedCheck(block);
    case "terraform":
    case "tofu":
      return explainUnsupportedSettings(block);
    default:
      return undefined;
  }
}

const notSupportedReason = (feature: string): string =>
  `${feature} are not supported by the embedded engine in this version.`;

const otherProviderReason = (block: Block): string =>
  `This block belongs to another provider (${(block.labels[0]?.value ?? "").replace(/_.*/s, "")}), but the embedded engine supports only the conn3x provider.`;

function explainUnsupportedResource(block: Block): string | undefined {
  if (hasItem(block, "attribute", "provider")) return notSupportedReason("Multiple provider configurations");
  for (const type of ["provisioner", "connection", "dynamic"]) {
    if (hasItem(block, "block", type)) return notSupportedReason(`"${type}" blocks`);
  }
  return undefined;
}

/** The nested blocks of an ephemeral resource that only OpenTofu and Terraform evaluate. */
export const externalEngineBlocks: readonly string[] = ["lifecycle", "dynamic"];

function explainUnsupportedEphemeral(block: Block): string | undefined {
  const type = externalEngineBlocks.find((one) => hasItem(block, "block", one));
  return type && notSupportedReason(`"${type}" blocks in ephemeral resources`);
}

const explainUnsupportedProvider = (block: Block): string | undefined =>
  hasItem(block, "attribute", "alias") && !isEmptyAlias(block)
    ? notSupportedReason("Multiple provider configurations")
    : undefined;

function explainUnsupportedCheck({ body }: Block): string | undefined {
  const data = body.items.find((item): item is Block => item.kind === "block" && item.type === "data");
  return (
    data &&
    (isSupportedDataSource(data)
      ? notSupportedReason("Data sources in check blocks")
      : otherProviderReason(data))
  );
}

function explainUnsupportedModule(block: Block): string | undefined {
  const source = readModuleSource(block);
  const written = findSourceExpression(block);
  if (source === undefined && written !== undefined && describeLiteral(written) === undefined) {
    return 'The module source is not a literal string such as "./modules/web", and the embedded engine loads modules before it evaluates expressions. OpenTofu allows variables and local values in a source, but Terraform does not.';
  }
  // The loader reports a path without the ./ prefix, because an external engine would reject it as well.
  if (source !== undefined && source !== "" && !isLocalSource(source) && !isUnprefixedPath(source)) {
    const remote = parseRemoteSource(source);
    const hint = /^[\w-]+(\/[\w.-]+)+$/.test(source) ? ` (for a local directory, write "./${source}")` : "";
    // The loader also reports invalid remote sources.
    if ("reason" in remote && !remote.isInvalid)
      return `The module source "${maskSourceCredentials(source)}" is not supported${hint}. ${remote.reason}`;
  }
  if (hasItem(block, "block", "lifecycle")) return notSupportedReason('"lifecycle" blocks in module calls');
  const providers = block.body.items.find((item) => item.kind === "attribute" && item.name === "providers");
  return providers?.kind === "attribute" && !hasOnlyDefaultProviders(providers.expression)
    ? notSupportedReason("Multiple provider configurations")
    : undefined;
}

/** Checks whether a `providers` argument passes only default configurations, as in `{ conn3x = conn3x }`, or `conn3x.secrets`. */
const hasOnlyDefaultProviders = (expression: Expression): boolean =>
  expression.kind === "object" &&
  expression.items.every(
    ({ key, value }) => key.kind === "variable" && (value.kind === "variable" || isSecretsReference(value)),
  );

/**
 * Returns the reason why the embedded engine does not support a `terraform` block, or undefined if it does. The backend
 * type is validated later, by the engine.
 */
function explainUnsupportedSettings(block: Block): string | undefined {
  for (const item of block.body.items) {
    const name = item.kind === "block" ? item.type : item.name;
    if (name === "required_version" || name === "required_providers") continue;
    if (item.kind === "block" && (isBackend(item) || item.type === "encryption")) continue;
    return `"${name}" in a ${block.type} block is not supported by the embedded engine in this version.`;
  }
  return checkRequiredVersion(block);
}

/** Checks whether a block inside a `terraform` block is a `backend` block with exactly one label. */
export const isBackend = ({ type, labels }: Block): boolean => type === "backend" && labels.length === 1;

function hasItem(block: Block, kind: "attribute" | "block", name: string): boolean {
  return block.body.items.some(
    (item) =>
      item.kind === kind &&
      (item.kind === "block" ? item.type : item.name) === name &&
      !(item.kind === "attribute" && isFalse(item.expression)),
  );
}

const isFalse = (expression: Expression): boolean =>
  expression.kind === "keyword" && expression.value === false;
