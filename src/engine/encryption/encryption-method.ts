/** @module Evaluates an `aes_gcm` method and the key providers that it refers to. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { findReferences } from "../../lang/eval/references.ts";
import { createInnerScope, type Scope } from "../../lang/eval/scope.ts";
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { parseJsonOrUndefined } from "../../values/json/json-tree.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { listOf, numberType } from "../../values/type.ts";
import { listValue, nullValue, numberValue, objectValue, type Value } from "../../values/value.ts";
import { type AesKey, decryptAesGcm, isAesKey } from "./aes-gcm.ts";
import { BlockArguments } from "./block-arguments.ts";
import { errorAt, invalidSettingsError, KeyMismatchError, throwFirstError } from "./encryption-error.ts";
import { type Declaration, type EncryptionSettings, explainUnsupportedType } from "./encryption-settings.ts";
import type { Envelope, KeyMetadata } from "./envelope.ts";
import type { KeyProvider } from "./key-provider.ts";
import { pbkdf2Provider } from "./pbkdf2-provider.ts";

/** A key for new data, with the metadata from which its key providers can recover it. */
export interface EncryptionKey extends AesKey {
  readonly metadata: KeyMetadata;
}

/** A method that encrypts. Both functions throw an `EncryptionError` if the settings are invalid or a provider fails. */
export interface EncryptionMethod {
  readonly address: string;
  /** Returns the key for new data. Only the first call runs the key providers. */
  getKey(): Promise<EncryptionKey>;
  /** @throws KeyMismatchError if the key is wrong or the data has been modified */
  decrypt(envelope: Envelope): Promise<Buffer>;
}

const keyProviders: Readonly<Record<string, () => Promise<KeyProvider>>> = {
  pbkdf2: async () => pbkdf2Provider,
  external: async () => (await import("./external-provider.ts")).externalProvider,
  openbao: async () => (await import("./openbao-provider.ts")).openbaoProvider,
};

interface MethodContext {
  readonly declarations: EncryptionSettings["declarations"];
  readonly scope: Scope;
  /** See `BlockArguments.directory`. */
  readonly directory?: string;
}

export function createEncryptionMethod(method: Declaration, context: MethodContext): EncryptionMethod {
  let created: Promise<EncryptionKey> | undefined;
  /** The keys that have been requested so far, by their metadata. */
  const known = new Map<string, Promise<VerifiableKey>>();
  return {
    address: method.address,
    getKey() {
      created ??= createKey(method, context).then((key) => {
        known.set(JSON.stringify(key.metadata), Promise.resolve({ ...key, onVerified: [] }));
        return key;
      });
      return created;
    },
    async decrypt({ metadata, data }) {
      const name = JSON.stringify(metadata);
      const key = await known.getOrInsertComputed(name, () => recoverKey(method, context, metadata));
      const clear = decryptAesGcm(key, data);
      if (clear === undefined) throw new KeyMismatchError("the key is wrong, or the data has been modified");
      for (const callback of key.onVerified) callback();
      return clear;
    },
  };
}

async function createKey(method: Declaration, context: MethodContext): Promise<EncryptionKey> {
  const metadata = new Map<string, string>();
  const settings = await evaluateMethod(method, context, async (provider, block) => {
    const { metadataName, range } = block.declaration;
    if (metadata.has(metadataName))
      throw invalidSettingsError(range, `Two key providers of ${method.address} have the same alias.`);
    const created = await provider.createKey(block);
    metadata.set(metadataName, Buffer.from(JSON.stringify(created.metadata)).toString("base64"));
    return created.key;
  });
  const key = settings.key("keys", "encryption_key") ?? Buffer.alloc(0);
  if (!isAesKey(key))
    throw settings.error("keys", `must supply a key of 16, 24 or 32 bytes, but the key has ${key.length}`);
  return { key, aad: readAad(settings), metadata: Object.fromEntries(metadata) };
}

interface VerifiableKey extends AesKey {
  readonly onVerified: readonly (() => void)[];
}

async function recoverKey(method: Declaration, context: MethodContext, metadata: KeyMetadata) {
  const onVerified: (() => void)[] = [];
  const reasons: string[] = [];
  const settings = await evaluateMethod(method, context, async (provider, block) => {
    const { metadataName, address } = block.declaration;
    const stored = Object.hasOwn(metadata, metadataName)
      ? (parseJsonOrUndefined(Buffer.from(metadata[metadataName]!, "base64").toString()) ?? null)
      : undefined;
    try {
      const recovered = await provider.recoverKey(block, stored);
      if (recovered.onVerified) onVerified.push(recovered.onVerified);
      return recovered.key;
    } catch (error) {
      // A conditional expression may still select another key provider.
      if (!(error instanceof KeyMismatchError)) throw error;
      reasons.push(`${address}: ${error.message}`);
      return undefined;
    }
  });
  const key = settings.key("keys", "decryption_key");
  if (key === undefined) throw new KeyMismatchError(reasons[0] ?? "its keys have no decryption_key");
  return { key, aad: readAad(settings), onVerified };
}

const readAad = (settings: BlockArguments): Buffer => settings.bytes("aad") ?? Buffer.alloc(0);

/** Evaluates the arguments of a method. `provide` is called once for each key provider that they depend on. */
function evaluateMethod(
  method: Declaration,
  { declarations, scope, directory }: MethodContext,
  provide: (provider: KeyProvider, settings: BlockArguments) => Promise<Buffer | undefined>,
): Promise<BlockArguments> {
  const outputs = new Map<string, Value | "pending">();

  async function evaluateBlock(block: Declaration): Promise<BlockArguments> {
    checkSupported(block);
    const values = new Map<string, Value>();
    for (const [name, attribute] of block.attributes) values.set(name, await evaluateArgument(attribute));
    return new BlockArguments(block, values, directory);
  }

  async function evaluateArgument(attribute: Attribute): Promise<Value> {
    const types = new Map<string, Map<string, Value>>();
    for (const { root, steps } of findReferences(attribute.expression)) {
      if (root !== "key_provider") continue;
      const [type = "", name = ""] = steps.map((step) => ("attribute" in step ? step.attribute : ""));
      const output = await runProvider(`${root}.${type}.${name}`, attribute);
      types.getOrInsertComputed(type, () => new Map()).set(name, output);
    }
    const providers = objectValue(new Map([...types].map(([type, names]) => [type, objectValue(names)])));
    const inner = createInnerScope(scope, new Map([["key_provider", providers]]));
    const { value, diagnostics } = evaluate(attribute.expression, inner);
    throwFirstError(diagnostics);
    // JSON syntax allows a reference to a key provider as a plain string.
    const isReference = typeof value.data === "string" && ["keys", "chain"].includes(attribute.name);
    return isReference ? runProvider(String(value.data), attribute) : unmarkDeep(value).value;
  }

  async function runProvider(address: string, { name, nameRange }: Attribute): Promise<Value> {
    const block = address.startsWith("key_provider.") ? declarations.get(address) : undefined;
    if (block === undefined)
      throw invalidSettingsError(
        nameRange,
        `The argument ${name} must refer to a declared key provider, in the form key_provider.TYPE.NAME.`,
      );
    const found = outputs.get(address);
    if (found === "pending") throw invalidSettingsError(nameRange, `${address} depends on its own key.`);
    if (found !== undefined) return found;
    outputs.set(address, "pending");
    const settings = await evaluateBlock(block);
    const key = toByteList(await provide(await keyProviders[block.type]!(), settings));
    const output = objectValue({ encryption_key: key, decryption_key: key });
    outputs.set(address, output);
    return output;
  }

  return evaluateBlock(method);
}

const toByteList = (bytes: Buffer | undefined): Value =>
  bytes === undefined
    ? nullValue(listOf(numberType))
    : listValue(
        numberType,
        Array.from(bytes, (byte) => numberValue(byte)),
      );

function checkSupported(block: Declaration): void {
  const reason = explainUnsupportedType(block);
  if (reason === undefined) return;
  const detail = `${reason} Nothing was changed. Use -engine=tofu.`;
  throw errorAt(
    block.range,
    errorDiagnostic("unsupported-state-encryption", "Unsupported state encryption", detail),
  );
}
