/**
 * @module Serialises a state in format version 4, with fields, resources and instances in the same order as in
 * OpenTofu.
 */

import { providerSource } from "../../compiler/index.ts";
import type { InstanceKey } from "../../values/address.ts";
import { memoize } from "../../values/memoize.ts";
import { compareText } from "../../values/set-order.ts";
import { type LazyTextChunk, resolvePart } from "./encode-text.ts";
import { escapeLikeGo, indentJson, jsonString } from "./json-layout.ts";
import type {
  StateFile,
  StateInstance,
  StateOutput,
  StateResource,
  UnmanagedStateResource,
} from "./state.ts";

/** Formats a state as fully indented JSON, in the same layout as OpenTofu. The text is returned in pieces. */
export function* formatState(state: StateFile): Generator<string> {
  for (const part of serializeState(state, (instance) => indentJson(serializeInstance(instance), 4)))
    yield resolvePart(part);
}

/**
 * Serialises a state as a sequence of text chunks. By default, each instance is written on one line, because
 * indentation would double the file size.
 */
export function* serializeState(
  state: StateFile,
  instanceText = serializeInstance,
): Generator<LazyTextChunk> {
  yield `{\n  "version": 4,\n  "terraform_version": ${jsonString(state.toolVersion)},\n`;
  yield `  "serial": ${state.serial},\n  "lineage": ${jsonString(state.lineage)},\n`;
  yield `  "outputs": ${serializeOutputs(state.outputs)},\n  "resources": `;
  yield* resourcesParts(state, instanceText);
  yield `,\n  "check_results": ${indentJson(escapeLikeGo(state.checkResults), 1)}\n}\n`;
}

/** Serialises the `outputs` field of a state file, indented by one level. */
export function serializeOutputs(outputs: ReadonlyMap<string, StateOutput>): string {
  if (outputs.size === 0) return "{}";
  const entries = [...outputs].sort(([a], [b]) => compareText(a, b));
  const texts = entries.map(
    ([name, output]) => `    ${jsonString(name)}: ${formatObject(2, outputMembers(output))}`,
  );
  return `{\n${texts.join(",\n")}\n  }`;
}

const outputMembers = ({ value, type, sensitive }: StateOutput): string[] => [
  `"value": ${indentJson(escapeLikeGo(value), 3)}`,
  `"type": ${indentJson(escapeLikeGo(type), 3)}`,
  ...(sensitive ? ['"sensitive": true'] : []),
];

function* resourcesParts(state: StateFile, instanceText: typeof serializeInstance): Generator<LazyTextChunk> {
  const found: { readonly sortKey: ResourceAddressFields; readonly parts: () => Iterable<LazyTextChunk> }[] =
    [];
  const provider = `provider["${state.providerSource ?? providerSource}"]`;
  for (const resource of state.resources.values()) {
    const sortKey = { ...resource, mode: "managed" };
    found.push({ sortKey, parts: () => resourceParts(resource, provider, instanceText) });
  }
  for (const foreign of [...state.foreign, ...(state.barriers ?? [])]) {
    found.push({ sortKey: foreign, parts: () => [indentJson(escapeLikeGo(foreign.json), 2)] });
  }
  if (found.length === 0) {
    yield "[]";
    return;
  }
  found.sort((a, b) => compareAddresses(a.sortKey, b.sortKey));
  for (const [index, { parts }] of found.entries()) {
    yield index === 0 ? "[\n    " : ",\n    ";
    yield* parts();
  }
  yield "\n  ]";
}

type ResourceAddressFields = Pick<UnmanagedStateResource, "module" | "mode" | "type" | "name">;

const compareAddresses = (a: ResourceAddressFields, b: ResourceAddressFields): number =>
  compareText(a.module, b.module) ||
  compareText(a.mode, b.mode) ||
  compareText(a.type, b.type) ||
  compareText(a.name, b.name);

function* resourceParts(
  { module, type, name, instances, deposed }: StateResource,
  provider: string,
  instanceText: typeof serializeInstance,
): Generator<LazyTextChunk> {
  const all = deposed === undefined ? instances.values() : [...instances.values(), ...deposed.values()];
  const sorted = [...all].sort(
    (a, b) => compareKeys(a.key, b.key) || compareText(a.deposed ?? "", b.deposed ?? ""),
  );
  const head = [
    ...(module === "" ? [] : [`"module": ${jsonString(module)}`]),
    '"mode": "managed"',
    `"type": ${jsonString(type)}`,
    `"name": ${jsonString(name)}`,
    `"provider": ${jsonString(provider)}`,
    '"instances": [',
  ];
  yield `{\n      ${head.join(",\n      ")}\n`;
  for (const [index, instance] of sorted.entries())
    yield () => `${index === 0 ? "" : ",\n"}        ${instanceText(instance)}`;
  yield "\n      ]\n    }";
}

/**
 * Compares instance keys for sorting. An instance without a key sorts first, followed by numeric keys and then string
 * keys.
 */
export function compareKeys(a: InstanceKey, b: InstanceKey): number {
  if (typeof a === "string" && typeof b === "string") return compareText(a, b);
  if (typeof a === "number" && typeof b === "number") return a - b;
  return keyRank(a) - keyRank(b);
}

const keyRank = (key: InstanceKey): number => (key === undefined ? 0 : typeof key === "number" ? 1 : 2);

/**
 * Serialises a dependency list with a cache, because all instances of a resource share the same list. OpenTofu needs the
 * indirect dependencies too (test/engines/deletion-order.test.ts).
 */
export const dependenciesText = memoize((addresses: readonly string[]) =>
  escapeLikeGo(JSON.stringify(addresses)),
);

/** Encodes private data with a cache, because the instances that were read from one resource usually share it. */
const privateText = memoize((bytes: Uint8Array) =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64"),
);

/** Serialises an instance as a single line of JSON. */
export function serializeInstance(instance: StateInstance): string {
  const { key, dependencies } = instance;
  let text = key === undefined ? "{" : `{"index_key":${typeof key === "number" ? key : jsonString(key)},`;
  if (instance.tainted) text += '"status":"tainted",';
  if (instance.deposed !== undefined) text += `"deposed":${jsonString(instance.deposed)},`;
  text += `"schema_version":${instance.schemaVersion},`;
  // Run the regular expressions on a temporary string to save memory. Running them directly on `instance.attributes`
  // would make V8 flatten it, giving each instance its own copy of the shared `ssh` JSON (see `serializeValue`).
  text += escapeLikeGo(toSingleLine(`"attributes":${instance.attributes}`));
  text += `,"sensitive_attributes":${toSingleLine(instance.sensitivePaths)}`;
  if (instance.private.length > 0) text += `,"private":"${privateText(instance.private)}"`;
  if (dependencies.length > 0) text += `,"dependencies":${dependenciesText(dependencies)}`;
  if (instance.createBeforeDestroy) text += ',"create_before_destroy":true';
  if (instance.skipDestroy) text += ',"skip_destroy":true';
  return `${text}}`;
}

/**
 * Removes line breaks and indentation from JSON text. This is safe because JSON strings cannot contain literal line
 * breaks.
 */
export const toSingleLine = (json: string): string =>
  json.includes("\n") ? json.replace(/\r?\n\s*/g, "") : json;

/** Formats already indented fields as a JSON object at the given nesting level. */
function formatObject(depth: number, parts: readonly string[]): string {
  const indent = "  ".repeat(depth + 1);
  return `{\n${indent}${parts.join(`,\n${indent}`)}\n${"  ".repeat(depth)}}`;
}
