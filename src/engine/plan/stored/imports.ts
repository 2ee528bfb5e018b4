/**
 * @module Implements `import` blocks. An imported object is added to a working copy of the state before planning, and
 * is then refreshed like any other stored instance.
 */

import { type ImportBlock, parseAddress, type ResourceOrModuleAddress } from "../../../compiler/index.ts";
import {
  formatIdentityImportId,
  type ImportedInstance,
  type Provider,
  parseCircuitImportId,
  parseHostlessImportId,
} from "../../../core/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { getEndpoint } from "../../../host/login/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import {
  formatModulePath,
  type InstanceKey,
  instanceAddress,
  resourceAddress,
  splitResourceAddress,
} from "../../../values/address.ts";
import { BigFloat } from "../../../values/big-float.ts";
import { containsAnyMark, containsMark } from "../../../values/marks.ts";
import { getPath, isWhollyKnown } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isPlainObject, type Plain, toPlain } from "../../../values/plain-data.ts";
import { findSensitivePaths } from "../../../values/schema/sensitive-paths.ts";
import { maskIfSecret } from "../../../values/secrets/secret-registry.ts";
import type { Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import { createScopeFactory } from "../../evaluate/names/scope-factory.ts";
import {
  expand,
  getInstanceBindings,
  listInstanceKeys,
} from "../../evaluate/resources/instance-expansion.ts";
import { unknownResources } from "../../evaluate/resources/resource-values.ts";
import { MutableState, type StateInstance } from "../../state/state.ts";
import { encodeInstance } from "../../state/stored-object.ts";
import { createLoginLookup, type SshSettingsLookup } from "../ssh-settings-lookup.ts";

/** An existing object to import, and the instance that will manage it. */
export interface ImportTarget {
  /** The address of the target resource. */
  readonly resource: string;
  readonly key: InstanceKey;
  readonly id: string;
  /** The source range of the `import` block. It is absent for an import from the command line. */
  readonly range?: SourceRange;
}

/** The import targets, indexed by instance address. */
export type ImportTargetsByAddress = ReadonlyMap<string, ImportTarget>;

export interface StateWithImports {
  /** A copy of the state that includes the imported instances, or the original state if no import was needed. */
  readonly state: MutableState;
  readonly imports: ImportTargetsByAddress;
}

/**
 * Evaluates the root module's `import` blocks and reports invalid ones. By default, an unknown `for_each` or `id` is an
 * error. Set `unknown` to "passed" to skip such imports instead.
 */
export function evaluateImportTargets(
  loaded: LoadedConfiguration,
  problems: DiagnosticCollector,
  unknown: "error" | "passed" = "error",
): readonly ImportTarget[] {
  for (const { configuration, path } of walkConfigurations(loaded.configuration))
    if (path.length > 0)
      for (const block of configuration.imports) problems.report(importInModuleError(block));
  const { imports } = loaded.configuration;
  if (imports.length === 0) return [];
  const scopes = createScopeFactory(loaded.evalContext, unknownResources, (problem) =>
    problems.report(problem),
  );
  const found = new Map<string, ImportTarget>();
  for (const block of imports) {
    if (unknown === "passed" && hasUnknownKeys(block, scopes.scope({}))) continue;
    const { expansion, diagnostics } = expand(block.forEach, undefined, scopes.scope({}));
    problems.reportAll(diagnostics);
    for (const key of expansion === undefined ? [] : listInstanceKeys(expansion)) {
      const scope = scopes.scope(getInstanceBindings(expansion!, key));
      if (unknown === "passed" && !isWhollyKnown(evaluate(block.id, scope).value)) continue;
      const target = evaluateImportTarget(block, scope, problems);
      if (target === undefined) continue;
      const address = instanceAddress(target.resource, target.key);
      const other = found.get(address);
      if (other === undefined) found.set(address, target);
      else problems.report(duplicateImportError(address, block.range));
    }
  }
  return [...found.values()];
}

/** Validates `import` blocks without reading the state or contacting any host. */
export function checkImports(loaded: LoadedConfiguration, problems: DiagnosticCollector): void {
  const targets = evaluateImportTargets(loaded, problems, "passed");
  // A target may appear to be missing only because its declaration failed to compile.
  if (hasErrors(loaded.configuration.diagnostics)) return;
  for (const target of targets)
    if (!loaded.resources.has(target.resource)) problems.report(importNotConfiguredError(target));
}

/** Checks whether the `for_each` argument of an `import` block contains unknown values. */
function hasUnknownKeys({ forEach }: ImportBlock, scope: Scope): boolean {
  const value = forEach && evaluate(forEach, scope).value;
  return value !== undefined && !isWhollyKnown(value);
}

function evaluateImportTarget(
  { to, id, isIdentity, range }: ImportBlock,
  scope: Scope,
  problems: DiagnosticCollector,
): ImportTarget | undefined {
  const address = parseAddress(to, (expression) => {
    const { value, diagnostics } = evaluate(expression, scope);
    problems.reportAll(diagnostics);
    const { data } = value;
    if (typeof data === "string") return data;
    return data instanceof BigFloat && data.isInteger ? data.toNumber() : undefined;
  });
  if (address?.resource === undefined) {
    problems.report(invalidAddressError(to));
    return undefined;
  }
  const { value, diagnostics } = evaluate(id, scope);
  if (!problems.reportAll(diagnostics)) return undefined;
  const text = toImportId(toPlain(value), isIdentity);
  const errorDetail = containsAnyMark(value)
    ? `The import ID cannot be ${containsMark(value, "sensitive") ? "sensitive" : "ephemeral"}, because it is shown in the plan.`
    : !isWhollyKnown(value)
      ? "The import ID depends on values that are known only after apply. Apply the resources that it depends on first."
      : text === ""
        ? `The import ${isIdentity ? "identity must be an object" : "ID must be a non-empty string"}.`
        : undefined;
  if (errorDetail !== undefined) {
    problems.report(errorDiagnostic("invalid-import-id", "Invalid import ID", errorDetail, { range: id }));
    return undefined;
  }
  return { ...toInstanceRef(address, address.resource), id: text, range };
}

/** Returns the import ID for the value of `id` or `identity`, or an empty string if the value has the wrong type. */
function toImportId(value: Plain, isIdentity = false): string {
  if (isIdentity) return isPlainObject(value) ? formatIdentityImportId(value) : "";
  return typeof value === "string" ? value : "";
}

const toInstanceRef = (
  { modules }: ResourceOrModuleAddress,
  { key, ...name }: NonNullable<ResourceOrModuleAddress["resource"]>,
) => ({
  resource: resourceAddress({ module: formatModulePath({ modules }), type: name.type, name: name.name }),
  key,
});

/**
 * Imports the targets into a copy of the state. Targets that are already in the state were imported by an earlier run
 * and are skipped.
 */
export async function importIntoState(
  state: MutableState,
  targets: readonly ImportTarget[],
  loaded: LoadedConfiguration,
  provider: Provider,
  problems: DiagnosticCollector,
): Promise<StateWithImports> {
  const missing = targets.filter(({ resource, key }) => state.get(resource, key) === undefined);
  if (missing.length === 0) return { state, imports: new Map() };
  const logins = createLoginLookup(loaded);
  const found = await Promise.all(
    missing.map(async (target) => ({
      target,
      instance: await importObject(target, loaded, logins, provider, problems),
    })),
  );
  const workingState = new MutableState(state.toFile({ serial: 0, lineage: "" }));
  const imports = new Map<string, ImportTarget>();
  for (const { target, instance } of found) {
    if (instance === undefined) continue;
    const { module, type, name } = splitResourceAddress(target.resource);
    workingState.put(type, name, instance, module);
    imports.set(instanceAddress(target.resource, target.key), target);
  }
  return { state: workingState, imports };
}

/** Imports one object through the provider. Returns the instance to store, or undefined if errors were reported. */
export async function importObject(
  target: ImportTarget,
  loaded: LoadedConfiguration,
  logins: SshSettingsLookup,
  provider: Provider,
  problems: DiagnosticCollector,
): Promise<StateInstance | undefined> {
  const { resource, key, id, range } = target;
  const address = instanceAddress(resource, key);
  const location = range === undefined ? { address } : { address, range };
  const configured = loaded.resources.get(resource);
  if (configured === undefined) {
    problems.report(importNotConfiguredError(target));
    return undefined;
  }
  const response = await provider.importResource(
    configured.type.name,
    id,
    importLogin(target, logins),
    listArguments(configured),
  );
  problems.reportAll(response.diagnostics.map((diagnostic) => ({ ...location, ...diagnostic })));
  const [first] = response.imported;
  if (hasErrors(response.diagnostics) || first === undefined) return undefined;
  const mismatch = checkImportHost(target, logins, first);
  if (mismatch !== undefined) problems.report({ ...mismatch, ...location });
  return toStateInstance(first, key, configured);
}

/** Returns the names of the arguments in a resource block. */
export const listArguments = ({ resource }: LoadedResource): readonly string[] =>
  resource.body.items.flatMap((item) => (item.kind === "attribute" ? [item.name] : []));

/**
 * Returns the SSH connection settings to use for an import. If the import ID includes a host name, that host's settings
 * are used. Otherwise they come from the target instance.
 */
export function importLogin(
  { resource, key, id, range }: ImportTarget,
  logins: SshSettingsLookup,
): Value | undefined {
  // An `import` block must name the host, because an external engine sends only the ID, which several targets may share.
  if (range !== undefined && parseHostlessImportId(id) !== undefined) return undefined;
  const own = logins.forInstance(resource, key);
  const named = parseCircuitImportId(id);
  if (named === undefined) return own;
  const host = logins.forHost(named.circuit, named.host);
  // If both point to the same machine, prefer the target instance's SSH settings, because it may connect as a different
  // user than the other steps on that host.
  return own !== undefined && host !== undefined && getEndpoint(own) === getEndpoint(host) ? own : host;
}

/** Returns a warning if the imported object is on a different host than the target instance is configured for. */
export function checkImportHost(
  { resource, key }: ImportTarget,
  logins: SshSettingsLookup,
  { state }: ImportedInstance,
): Diagnostic | undefined {
  const login = logins.forInstance(resource, key);
  const from = getPath(state, at("ssh", "address"))?.data;
  const to = login && getPath(login, at("address"))?.data;
  if (to === undefined || from === to) return undefined;
  return hostMismatchWarning(
    instanceAddress(resource, key),
    maskIfSecret(String(from)),
    maskIfSecret(String(to)),
  );
}

const hostMismatchWarning = (address: string, from: string, to: string): Diagnostic =>
  warningDiagnostic(
    "import-host-mismatch",
    "Object imported from a different host",
    `The import ID of ${address} refers to ${from}, but the configuration connects to ${to}. The next plan will create the object on ${to} and stop managing the object on ${from}.`,
  );

function toStateInstance(
  { state, private: secret }: ImportedInstance,
  key: InstanceKey,
  { type, dependencies, createBeforeDestroy, lifecycle }: LoadedResource,
): StateInstance {
  return encodeInstance({
    key,
    tainted: false,
    schema: type.schema,
    object: state,
    marks: findSensitivePaths(type, state),
    type: type.objectType,
    private: secret,
    dependencies,
    createBeforeDestroy,
    skipDestroy: lifecycle.skipDestroy,
  });
}

/**
 * Returns the error for an import target that is not in the configuration. Such an object would be deleted immediately
 * after the import.
 */
export function importNotConfiguredError({ resource, key, range }: ImportTarget): Diagnostic {
  const address = instanceAddress(resource, key);
  return errorDiagnostic(
    "import-target-not-configured",
    "Import target is not in the configuration",
    `${address} is not in the configuration. Add the resource or step before you import it, because its settings define the desired state of the imported object.`,
    range === undefined ? { address } : { address, range },
  );
}

const importInModuleError = ({ range }: ImportBlock): Diagnostic =>
  errorDiagnostic(
    "import-block-in-module",
    "Import block not allowed in a child module",
    'Import blocks are allowed only in the root module. Move this block there, and prefix its "to" address with module.NAME.',
    { range },
  );

const duplicateImportError = (address: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "duplicate-import",
    "Duplicate import block",
    `Another import block already targets ${address}. Remove one of the blocks.`,
    { range },
  );

const invalidAddressError = (range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "invalid-resource-address",
    "Invalid resource address",
    'The "to" argument must be the address of a resource instance, such as conn3x_file.motd or conn3x_file.web__config["web1"]. Instance keys must be known during planning.',
    { range },
  );
