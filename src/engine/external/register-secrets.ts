/**
 * @module Finds the sensitive values in a configuration so that the provider can mask them. OpenTofu and Terraform do
 * not pass sensitivity information to providers.
 */
import { type Configuration, collectConfigurations, mayDecryptFiles } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { markPaths } from "../../values/marks.ts";
import { markedStrings, registerSensitiveSettings } from "../../values/secrets/secret-registry.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { validateConfiguration } from "../validate.ts";

/**
 * Evaluates the configuration without contacting hosts and registers its sensitive values, so that the attached provider
 * masks them. Values that come from resources are unknown here and are not registered. The engine reports any errors.
 */
export function registerConfiguredSecrets(
  configuration: Configuration,
  variables: readonly VariableInput[],
): void {
  const files = collectConfigurations(configuration).flatMap((directory) => directory.files);
  if (!files.some(({ text }) => /sensitive|ephemeral/.test(text)) && !mayDecryptFiles(configuration)) return;
  const provider = createProvider({ sessions: createSessionPool() });
  validateConfiguration(
    { configuration, provider, variables, decrypts: true },
    (_resource, _subject, _key, { config, marks }) =>
      registerSensitiveSettings(markedStrings(markPaths(config, marks))),
  );
}
