/** @module Parses a state file in OpenTofu's format version 4. Invalid files are rejected and never repaired. */

import { providerSource as defaultSource, isBarrier } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { type InstanceKey, inModule, instanceAddress, parseModule } from "../../values/address.ts";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../values/json/json-syntax-error.ts";
import {
  corruptStateError,
  createSharedFieldReaders,
  expect,
  expectCount,
  expectKey,
  expectString,
  type SharedFieldReaders,
  StateError,
} from "./json-type-checks.ts";
import {
  emptyStateFile,
  type StateFile,
  type StateInstance,
  type StateOutput,
  type StateResource,
  type UnmanagedStateResource,
} from "./state.ts";
import { isBlank } from "./state-content.ts";
import { toSingleLine } from "./write-state.ts";

export type ReadStateResult =
  | { readonly state: StateFile; readonly problem?: undefined }
  | { readonly state?: undefined; readonly problem: Diagnostic };

/**
 * Parses the content of a state file.
 *
 * @param content the file content. As in OpenTofu, an empty file is an empty state.
 * @param path the name of the file, for error messages
 */
export function readState(content: Buffer | string, path: string): ReadStateResult {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  if (isBlank(bytes)) return { state: emptyStateFile };
  try {
    return { state: readFile(new JsonScanner(bytes)) };
  } catch (error) {
    const refusal = asStateError(error);
    return {
      problem: errorDiagnostic(
        refusal.code,
        refusal.message,
        `${path}: ${refusal.detail} The file was not modified.`,
      ),
    };
  }
}

/** Converts a parsing error to a `StateError`, and rethrows any other error. */
function asStateError(error: unknown): StateError {
  if (error instanceof StateError) return error;
  if (error instanceof JsonSyntaxError)
    return corruptStateError(`The file is not valid JSON (${error.message}).`);
  throw error;
}

const encryptedStateError = (): StateError =>
  new StateError(
    "state-encrypted",
    "State file is encrypted",
    'No encryption settings for the state were found. Add the encryption block with which the state was written, or set TF_ENCRYPTION. If the file belongs to another directory, run "conn3x state pull" there to get a decrypted copy. With -untrusted, only TF_ENCRYPTION is used.',
  );

function checkVersion(version: unknown): void {
  if (typeof version !== "number" || !Number.isInteger(version) || version < 1) {
    throw corruptStateError("The format version is not a positive whole number.");
  }
  if (version > 4) {
    throw new StateError(
      "state-format-too-new",
      "State file format is too new",
      `The format version is ${version}, but this version of Conn3x supports only version 4. Upgrade Conn3x.`,
    );
  }
  if (version < 4) {
    throw new StateError(
      "state-format-too-old",
      "State file format is too old",
      `The format version is ${version}. Apply once with a current version of OpenTofu or Terraform to upgrade it to version 4.`,
    );
  }
}

function readFile(scanner: JsonScanner): StateFile {
  if (scanner.kind() !== "object")
    throw new StateError(
      "invalid-state-file",
      "Invalid state file",
      "The file does not contain a JSON object.",
    );
  let version: unknown;
  let toolVersion: string | undefined;
  let serial: number | undefined;
  let lineage: string | undefined;
  let outputs: ReadonlyMap<string, StateOutput> = new Map();
  const resources = new Map<string, StateResource>();
  const unmanaged: UnmanagedStateResource[] = [];
  let providerSource = defaultSource;
  let checkResults = "null";
  scanner.object((name) => {
    // Detect encryption early, so that the file is not reported as corrupt or invalid.
    if (name === "encrypted_data") throw encryptedStateError();
    if (name === "version") {
      version = scanner.plain();
      checkVersion(version);
    } else if (name === "terraform_version") toolVersion = expectString(scanner, "terraform_version");
    else if (name === "serial") serial = expectCount(scanner, "serial");
    else if (name === "lineage") lineage = expectString(scanner, "lineage");
    else if (name === "outputs") outputs = readOutputs(scanner);
    else if (name === "resources") providerSource = readResources(scanner, resources, unmanaged);
    else if (name === "check_results") checkResults = scanner.raw();
    else scanner.skip();
  });
  scanner.finish();
  if (version === undefined)
    throw new StateError("invalid-state-file", "Invalid state file", 'The "version" field is missing.');
  if (lineage === undefined || lineage === "") throw corruptStateError('The "lineage" field is missing.');
  if (serial === undefined) throw corruptStateError('The "serial" field is missing.');
  if (toolVersion === undefined || !/^\d+\.\d+\.\d+/.test(toolVersion)) {
    throw corruptStateError('The "terraform_version" field is not a valid version number.');
  }
  const provider = providerSource === defaultSource ? {} : { providerSource };
  const barriers = unmanaged.filter(({ type, name }) => isBarrier(type, name));
  const others = {
    foreign: unmanaged.filter((one) => !barriers.includes(one)),
    ...(barriers.length > 0 && { barriers }),
  };
  return { toolVersion, serial, lineage, outputs, resources, ...provider, ...others, checkResults };
}

/** Reads the `outputs` field of a state. */
export function readOutputs(scanner: JsonScanner): ReadonlyMap<string, StateOutput> {
  const outputs = new Map<string, StateOutput>();
  if (scanner.kind() === "null") {
    scanner.skip();
    return outputs;
  }
  expect(scanner, "object", "outputs");
  scanner.object((name) => {
    let value = "null";
    let type = '"dynamic"';
    let sensitive = false;
    expect(scanner, "object", `output "${name}"`);
    scanner.object((member) => {
      if (member === "value") value = scanner.raw();
      else if (member === "type") type = scanner.raw();
      else if (member === "sensitive") sensitive = scanner.plain() === true;
      else scanner.skip();
    });
    outputs.set(name, { value, type, sensitive });
  });
  return outputs;
}

/** Reads the `resources` field into the two collections, and returns the source address of the Conn3x provider. */
function readResources(
  scanner: JsonScanner,
  resources: Map<string, StateResource>,
  foreign: UnmanagedStateResource[],
): string {
  let providerSource = defaultSource;
  if (scanner.kind() === "null") {
    scanner.skip();
    return providerSource;
  }
  expect(scanner, "array", "resources");
  scanner.array(() => {
    const start = scanner.position;
    const { head, instances } = readResource(scanner);
    const address = formatResourceAddress(head);
    if (instances === undefined) {
      foreign.push({ ...head, address, json: scanner.since(start) });
      return;
    }
    if (resources.has(address)) throw corruptStateError(`The file contains ${address} twice.`);
    // An entry without instances is left over from a removed resource.
    if (instances.current.size + instances.deposed.size === 0) return;
    const { module, type, name } = head;
    const { current, deposed } = instances;
    const old = deposed.size === 0 ? {} : { deposed };
    resources.set(address, { module, type, name, instances: current, ...old });
    providerSource = defaultProvider.exec(head.provider)![1]!;
  });
  return providerSource;
}

interface StateResourceHeader {
  readonly module: string;
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly provider: string;
}

interface StateResourceInstances {
  readonly current: ReadonlyMap<InstanceKey, StateInstance>;
  readonly deposed: ReadonlyMap<string, StateInstance>;
}

/** Reads one entry of the state's `resources` array. Instances are only parsed for resources of the Conn3x provider. */
function readResource(scanner: JsonScanner): {
  readonly head: StateResourceHeader;
  readonly instances: StateResourceInstances | undefined;
} {
  const head = { module: "", mode: "", type: "", name: "", provider: "" };
  let instances: StateResourceInstances | undefined;
  // The `instances` field can only be parsed once the provider is known. If it comes first in the JSON, buffer its raw
  // text here.
  let early: string | undefined;
  expect(scanner, "object", "a resource");
  scanner.object((name) => {
    if (name === "module" || name === "mode" || name === "type" || name === "name" || name === "provider") {
      head[name] = expectString(scanner, name);
    } else if (name === "instances" && isConn3xResource(head)) {
      instances = readInstances(scanner, formatResourceAddress(head));
    } else if (name === "instances") {
      early = scanner.raw();
    } else {
      scanner.skip();
    }
  });
  if (head.mode === "" || head.type === "" || head.name === "" || head.provider === "") {
    throw corruptStateError("A resource is missing its mode, type, name or provider.");
  }
  if (head.module !== "" && parseModule(head.module) === undefined)
    throw corruptStateError(
      `${head.type}.${head.name} has the invalid module address ${quoted(head.module)}.`,
    );
  if (!isConn3xResource(head)) return { head, instances: undefined };
  return {
    head,
    instances: instances ?? readInstances(new JsonScanner(early ?? "[]"), formatResourceAddress(head)),
  };
}

/** Matches the default configuration of a provider in the root module, and captures its source address. */
const defaultProvider = /^provider\["([^"/]+\/[^"/]+\/[^"/]+)"\]$/;

const isConn3xResource = ({ provider, mode, type, name }: StateResourceHeader): boolean =>
  defaultProvider.test(provider) &&
  mode === "managed" &&
  type !== "" &&
  (provider.endsWith('/conn3x"]') || type.startsWith("conn3x_")) &&
  name !== "";

const formatResourceAddress = ({ module, mode, type, name }: StateResourceHeader): string =>
  inModule(module, mode === "data" ? `data.${type}.${name}` : `${type}.${name}`);

function readInstances(scanner: JsonScanner, address: string): StateResourceInstances {
  const current = new Map<InstanceKey, StateInstance>();
  const deposed = new Map<string, StateInstance>();
  const shared = createSharedFieldReaders(address);
  expect(scanner, "array", `the instances of ${address}`);
  scanner.array(() => {
    const instance = readInstance(scanner, address, shared);
    const isDuplicate =
      instance.deposed === undefined ? current.has(instance.key) : deposed.has(instance.deposed);
    if (isDuplicate)
      throw corruptStateError(`The file contains ${instanceAddress(address, instance.key)} twice.`);
    if (instance.deposed === undefined) current.set(instance.key, instance);
    else deposed.set(instance.deposed, instance);
  });
  return { current, deposed };
}

const noPrivateData: Uint8Array = new Uint8Array();

/**
 * Reads one resource instance. The syntax of its attributes is checked, but they are kept as text.
 *
 * @param address the address of the resource, for error messages
 */
export function readInstance(
  scanner: JsonScanner,
  address: string,
  shared: SharedFieldReaders,
): StateInstance {
  let key: InstanceKey;
  let status: unknown;
  let schemaVersion = 0;
  let attributes: string | undefined;
  let sensitivePaths = "[]";
  let secret = noPrivateData;
  let dependencies: readonly string[] = [];
  let createBeforeDestroy = false;
  let skipDestroy = false;
  let deposed = "";
  expect(scanner, "object", `an instance of ${address}`);
  scanner.object((name) => {
    if (name === "index_key") key = expectKey(scanner, address);
    else if (name === "status") status = scanner.plain();
    else if (name === "schema_version") schemaVersion = expectCount(scanner, "schema_version");
    else if (name === "attributes") {
      expect(scanner, "object", `the attributes of ${address}`);
      attributes = toSingleLine(scanner.validated());
    } else if (name === "sensitive_attributes") sensitivePaths = shared.sensitivePaths(scanner);
    else if (name === "private") secret = shared.private(scanner);
    else if (name === "dependencies") dependencies = shared.dependencies(scanner);
    else if (name === "create_before_destroy") createBeforeDestroy = scanner.plain() === true;
    else if (name === "skip_destroy") skipDestroy = scanner.plain() === true;
    else if (name === "deposed") deposed = expectString(scanner, "deposed");
    else scanner.skip();
  });
  if (attributes === undefined) throw corruptStateError(`An instance of ${address} has no attributes.`);
  if (status !== undefined && status !== "tainted")
    throw corruptStateError(`An instance of ${address} has an unknown status.`);
  return {
    key,
    tainted: status === "tainted",
    schemaVersion,
    attributes,
    sensitivePaths,
    private: secret,
    dependencies,
    createBeforeDestroy,
    ...(skipDestroy ? { skipDestroy: true } : {}),
    ...(deposed === "" ? {} : { deposed }),
  };
}
