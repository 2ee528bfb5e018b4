/** @module Creates an encryption method from a passphrase alone. */
import { createScope } from "../../lang/eval/scope.ts";
import { stringValue } from "../../values/value.ts";
import { createEncryptionMethod, type EncryptionMethod } from "./encryption-method.ts";
import { readEncryptionSettings } from "./encryption-settings.ts";

/**
 * Returns the `aes_gcm` method with the default settings of the `pbkdf2` key provider.
 * @param name the label of the key provider, which is stored with the data
 */
export function createPassphraseMethod(name: string, passphrase: string): EncryptionMethod {
  const { declarations } = readEncryptionSettings(
    [],
    `key_provider "pbkdf2" "${name}" { passphrase = secret }\nmethod "aes_gcm" "${name}" { keys = key_provider.pbkdf2.${name} }`,
  );
  // The prefix keeps a short passphrase above the key provider's minimum length.
  const scope = createScope({ secret: stringValue(`${name}=${passphrase}`) });
  return createEncryptionMethod(declarations.get(`method.aes_gcm.${name}`)!, { declarations, scope });
}
