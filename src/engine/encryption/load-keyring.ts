/** @module Builds the keyring for the state or for plans from the configuration and the environment. */
import type { Configuration } from "../../compiler/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { EncryptionError, errorAt } from "./encryption-error.ts";
import { createEncryptionMethod } from "./encryption-method.ts";
import {
  explainUnsupportedType,
  findRemoteStateTarget,
  listMethods,
  readEncryptionSettings,
} from "./encryption-settings.ts";
import { Keyring } from "./keyring.ts";
import { checkProviderCalls, createStaticScope, type VariableCollector } from "./static-scope.ts";

/** The inputs of the encryption settings, apart from the environment. */
export interface EncryptionInputs {
  readonly configuration: Pick<Configuration, "encryption" | "variables" | "locals" | "directory">;
  /** The values of the input variables, or a function that collects them if they are needed. */
  readonly variables: readonly VariableInput[] | VariableCollector;
}

/** Selects the settings for the own state, for plans, or for the `terraform_remote_state` instance with an address. */
export type TargetName = "state" | "plan" | { readonly remoteState: string };

/**
 * Returns the keyring, or undefined if the settings have no block for the target. No key provider runs yet.
 *
 * With `-untrusted`, only `TF_ENCRYPTION` counts. The checkout could otherwise send a token to a server of its choice.
 * @throws EncryptionError
 */
export function loadKeyring(
  { configuration, variables }: EncryptionInputs,
  name: TargetName,
): Keyring | undefined {
  const trusted: EncryptionInputs["configuration"] = isCheckoutUntrusted()
    ? { directory: configuration.directory, variables: new Map(), locals: new Map() }
    : configuration;
  const settings = readEncryptionSettings(trusted.encryption ?? [], process.env.TF_ENCRYPTION);
  const target =
    typeof name === "string" ? settings[name] : findRemoteStateTarget(settings, name.remoteState);
  if (target === undefined) return undefined;
  checkProviderCalls(settings, trusted.locals);
  const collect =
    typeof variables === "function" ? variables : () => ({ inputs: variables, diagnostics: [] });
  const context = { ...settings, scope: createStaticScope(trusted, collect), directory: process.cwd() };
  const methods = listMethods(settings, target).map((method) =>
    method.type === "unencrypted" ? "unencrypted" : createEncryptionMethod(method, context),
  );
  return new Keyring(methods, target.isEnforced);
}

/** Checks the structure of the settings for `validate`. Keys and methods may be missing, because CI often has none. */
export function checkSettings({
  encryption = [],
  locals,
}: EncryptionInputs["configuration"]): readonly Diagnostic[] {
  try {
    const settings = readEncryptionSettings(encryption, process.env.TF_ENCRYPTION);
    checkProviderCalls(settings, locals);
    return [...settings.declarations.values()].flatMap((block) => {
      const reason = explainUnsupportedType(block);
      if (reason === undefined) return [];
      const detail = `${reason} Use -engine=tofu.`;
      const warning = warningDiagnostic("external-engine-required", "External engine required", detail);
      return [errorAt(block.range, warning).diagnostic];
    });
  } catch (error) {
    if (error instanceof EncryptionError) return [error.diagnostic];
    throw error;
  }
}
