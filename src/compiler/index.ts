/**
 * @module The public interface of the compiler. `loadConfiguration` compiles a configuration directory into a
 * {@link Configuration}, which the embedded engine evaluates directly. `emitTree` and `writeOutputs` write it as HCL or
 * JSON files for OpenTofu and Terraform.
 */

// The model of a compiled configuration, and the functions that load it.
export type {
  ResourceOrModuleAddress,
  AllowedFinding,
  AnalyzerBlock,
  BackendBlock,
  Circuit,
  CustomCondition,
  Configuration,
  ImportBlock,
  SkippedDeclarations,
  ModuleCall,
  MovedBlock,
  NamedExpression,
  OutputBlock,
  RemovedBlock,
  Resource,
  VariableBlock,
} from "./model.ts";
export { loadConfiguration, loadParsedFile, loadProcedure } from "./source/load-configuration.ts";
export { collectConfigurations } from "./source/collect-configurations.ts";
export {
  findDeclaredProviderSource,
  listRequiredProviders,
  getProviderName,
  providerSource,
  qualifyProviderSource,
} from "./source/provider-requirement.ts";
export { checkReadyMade, readyMadeDirectory, readyMadeName, readyMadeNames } from "./source/module-source.ts";

// The module packages that `conn3x init` downloads.
export { computePackageChecksum } from "./packages/package-checksum.ts";
export {
  type PackagePin,
  type PackagePins,
  packagesDirectory,
  readPackagePins,
} from "./packages/package-pins.ts";
export {
  type GitPackage,
  type HttpPackage,
  type ModulePackage,
  maskSourceCredentials,
  parseRemoteSource,
  matchesComponent,
  withoutLogin,
} from "./packages/remote-source.ts";

// Output for OpenTofu and Terraform, as HCL or JSON files.
export { getOutputName } from "./emit/compiled-blocks.ts";
export { emitHcl } from "./emit/hcl.ts";
export { emitJson } from "./emit/json.ts";
export { withPrivateCopies } from "./emit/private-copies/private-copies.ts";
export { getCompiledLocalSource } from "./emit/relocate-block.ts";
export { type GeneratedFilesInDirectory, emitTree } from "./emit/module-tree-files.ts";
export { readHeader, relocateHeaderSource } from "./outputs/generated-file-header.ts";
export { removeOrphanedOutputs } from "./outputs/orphaned-files.ts";
export {
  type GeneratedFileAction,
  type GeneratedFileChanges,
  planOutputs,
} from "./outputs/generated-file-changes.ts";
export { checkOutputs, writeOutputs } from "./outputs/write-generated-files.ts";
export { findEmbeddedOnlyFeatures, findRetiringCircuits } from "./source/embedded-engine-warnings.ts";

// Helpers that the engine needs to evaluate the model.
export { parseAddress } from "./address.ts";
export { hostEntryAttribute } from "./per-host/host-values.ts";
export {
  failedWhenPlaceholder,
  hostNameVariable,
  isInternalName,
  whenVariable,
  notifyVariable,
} from "./calls/module-interface-names.ts";
export { mayBeSkippedDeclaration } from "./check/references.ts";
export { readDynamicBlock, getEffectiveBlockType } from "./declare/dynamic-block.ts";
export { getReferencePath } from "./declare/reference-list.ts";
export { readBody, readSingleBlock } from "./declare/body-reader.ts";
export { formatFileAndLine } from "./declare/labels.ts";
export { readLiteralBoolean, readLiteralString } from "./declare/literal-arguments.ts";
export { getLocalValues } from "./check/provider-dependency.ts";
export { listFilteredCollections, readsGroups } from "./hosts/circuit-groups.ts";
export { literalKey, literalString } from "./hosts/literal-expressions.ts";
export {
  collectBodyExpressions,
  collectEphemeralExpressions,
  collectResourceExpressions,
} from "./lower/expressions.ts";
export { tryCredentialFunction } from "./lower/credentials/step-credentials.ts";
export { rewriteBody, rewriteExpression, visitExpression } from "./lower/rewrite-expression.ts";
export { keptHostsRoot } from "./lower/host-order.ts";
export { runOnceInstancesRoot, instancesOnHostRoot } from "./lower/step-instances.ts";
export {
  delegationHostsLocalName,
  hostsLocalName,
  inheritedHostsLocalName,
  isHostsLocalName,
  splitResourceName,
} from "./generated-names.ts";

// The rules for names, which a rename must follow.
export { circuitCallArguments } from "./calls/check-module-calls.ts";
export { reservedVariableNames } from "./declare/opentofu-blocks/variable.ts";
export { validateName } from "./generated-names.ts";
export { generatedModulesDirectory } from "./source/module-source.ts";

// Helpers for programs that write configurations in the JSON syntax.
export { BlockTree } from "./emit/json-body.ts";
export { expressionToJson, referenceToJson } from "./emit/json-expression.ts";
export { getAttributeForm } from "./json/string-interpretation.ts";
export { resourceName } from "./generated-names.ts";

// A JSON parser that records source positions, used for variable files.
export { duplicateAttributeError, parseJsonBlockBody } from "./json/block-body.ts";
export { findDuplicateKeys } from "./json/duplicate-keys.ts";
export { toNativeSyntax } from "./json/tree.ts";
export { parseJson } from "./json/parse.ts";
export { checkRequiredVersion } from "./source/required-version.ts";
export { getShadowedName, isOverride, selectSourceNames } from "./source/configuration-files.ts";
export { createBeforeDestroyError } from "./check/maintenance-lifecycle.ts";
export { mayDecryptFiles } from "./emit/decryption-calls.ts";
export type { EphemeralResource } from "./ephemeral-model.ts";
export { referToLoopLocals } from "./emit/hoist-loops.ts";
export { convertLoginToArgument } from "./emit/share-logins.ts";
export { findTerraformCycles } from "./emit/secrets-provider.ts";
export type { FleetBlock } from "./fleet-model.ts";
export { isGuardedStep } from "./model.ts";
export { unknownFeatureType } from "./source/unknown-features.ts";
export { buildAt } from "./lower/syntax-builder.ts";
export { remoteStateSchema, remoteStateType } from "./declare/opentofu-blocks/remote-state-schema.ts";

// The names that each block accepts, for the language server.
export { kindByAnsibleModule } from "./declare/ansible-keywords.ts";
export { blockContents } from "./declare/block-contents.ts";
export { findUnmarkedDecryptionCalls } from "./emit/decryption-calls.ts";
export { needsOrder } from "./emit/order-check.ts";
export { executionKeywords } from "./declare/execution-keywords.ts";
export {
  barrierType,
  buildBarrierInput,
  getBarrierName,
  isBarrier,
  isBarrierAddress,
} from "./removal-barrier.ts";
