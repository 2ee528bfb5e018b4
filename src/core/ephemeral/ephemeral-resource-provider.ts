/** @module Validates, opens and closes ephemeral resources. They run on the controller and never contact a host. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SecretReading } from "../../secrets/index.ts";
import {
  type ContentEncoding,
  DecryptionError,
  decryptAgeFile,
  decryptAnsibleVaultFile,
  decryptSopsFile,
  ephemeralResourceTypes,
} from "../../secrets/index.ts";
import type { VaultReader } from "../../secrets/vault/vault-reader.ts";
import { getFields } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { dynamicType } from "../../values/type.ts";
import { objectValue, stringValue, type Value } from "../../values/value.ts";
import type { SecretMasker } from "../hosts/secret-masker.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { validateResource } from "../validate/validate.ts";

/** The schemas of the ephemeral resources, keyed by type name such as `conn3x_sops`. */
export const ephemeralResourceSchemas: ReadonlyMap<string, ResourceSchema> = new Map(
  [...ephemeralResourceTypes].map(([type, { schema }]) => [type, schema]),
);

/** The provider's methods for ephemeral resources. They do not depend on the provider configuration. */
export interface EphemeralResourceProvider {
  /** Validates a configuration without reading anything. Unknown values are accepted. */
  validate(type: string, config: Value): readonly Diagnostic[];
  /**
   * Reads the secret and registers it for masking.
   *
   * @param config a wholly known configuration
   * @returns `opened` is absent after an error. Its result is the configuration with the computed attributes filled in.
   */
  open(
    type: string,
    config: Value,
  ): Promise<{
    readonly opened?: { readonly result: Value; readonly handle: string };
    readonly diagnostics: readonly Diagnostic[];
  }>;
  /** Releases what {@link open} created, such as a Vault token. The result stays valid. Returns only warnings. */
  close(handle: string): Promise<readonly Diagnostic[]>;
  /** Closes the resources that the engine has left open. */
  closeAll(): Promise<unknown>;
}

/**
 * Creates the ephemeral resource methods of one provider.
 *
 * @param stopping cancels the reads in progress
 */
export function createEphemeralResourceProvider(
  secrets: SecretMasker,
  stopping: AbortSignal,
): EphemeralResourceProvider {
  const releases = new Map<string, NonNullable<SecretReading["release"]>>();
  let count = 0;
  let vault: Promise<VaultReader> | undefined;
  const read = async (type: string, settings: PlainObject): Promise<SecretReading> => {
    if (type !== "conn3x_vault_secret") return decryptFile(type, settings);
    vault ??= import("../../secrets/vault/vault-reader.ts").then(({ createVaultReader }) =>
      createVaultReader(process.env, stopping),
    );
    return (await vault)(settings);
  };
  const validate: EphemeralResourceProvider["validate"] = (type, config) => {
    const schema = ephemeralResourceSchemas.get(type)!;
    return secrets.hide(validateResource({ schema, settings: {} }, config), secrets.register(schema, config));
  };
  const close: EphemeralResourceProvider["close"] = async (handle) => {
    const release = releases.get(handle);
    releases.delete(handle);
    return secrets.hide((await release?.()) ?? []);
  };
  return {
    validate,
    async open(type, config) {
      const invalid = validate(type, config);
      if (invalid.length > 0) return { diagnostics: invalid };
      const schema = ephemeralResourceSchemas.get(type)!;
      const { attributes, problem, release } = await read(type, plainObject(config));
      count++;
      const handle = String(count);
      if (release !== undefined) releases.set(handle, release);
      if (attributes === undefined)
        return {
          diagnostics: [
            ...secrets.hide([problem], secrets.register(schema, config)),
            ...(await close(handle)),
          ],
        };
      const result = objectValue(new Map([...getFields(config)!, ...Object.entries(attributes)]));
      secrets.register(schema, result);
      return { opened: { result, handle }, diagnostics: [] };
    },
    close,
    closeAll: () => Promise.all([...releases.keys()].map(close)),
  };
}

function decryptFile(type: string, settings: PlainObject): SecretReading {
  const path = settings.path as string;
  const directory = process.cwd();
  const encoding = (settings.encoding ?? "text") as ContentEncoding;
  try {
    if (type === "conn3x_sops")
      return { attributes: { data: fromPlain(decryptSopsFile(path, directory, encoding), dynamicType) } };
    const content =
      type === "conn3x_age"
        ? decryptAgeFile(path, directory, encoding)
        : decryptAnsibleVaultFile(path, directory, settings.password as string, encoding);
    return { attributes: { content: stringValue(content) } };
  } catch (error) {
    if (!(error instanceof DecryptionError)) throw error;
    const detail = `${error.message}.`;
    return {
      problem: errorDiagnostic("decryption-failed", "Failed to decrypt the file", detail, {
        attribute: at("path"),
      }),
    };
  }
}
