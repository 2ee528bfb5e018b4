/** @module Supplies the credentials of an import, which receives no configuration. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { credentialSettings, credentialsKeyName } from "../../values/schema/credential-settings.ts";
import { attributeEntries, hideValues, isConfigurable } from "../../values/schema/schema.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";

const importEntry = "import";

/**
 * Returns the settings in the entry `import` of the provider's `credentials`. Besides credentials, the entry may hold
 * the settings that select the account and the server, such as `login_user`. The result contains secrets.
 */
export function findImportSettings({ configured }: ProviderContext, { schema }: Kind): PlainObject {
  if (!Object.hasOwn(schema.attributes, credentialsKeyName)) return {};
  const settings: Record<string, Plain> = {};
  for (const [name, attribute] of attributeEntries(schema)) {
    if (!isConfigurable(attribute) || attribute.identity || attribute.observed) continue;
    const value = configured.now.credentials.find(importEntry, name, attribute.type);
    if (value === undefined) continue;
    const problem = attribute.check?.(toPlain(value), hideValues);
    if (problem !== undefined)
      throw new InstanceFailure(
        errorDiagnostic(
          "invalid-value",
          "Invalid credentials for the import",
          `In the entry "${importEntry}" of the provider's credentials, ${name} ${problem}.`,
        ),
      );
    settings[name] = toPlain(value);
  }
  for (const { name, flag } of credentialSettings(schema))
    if (name in settings) Object.assign(settings, { [flag]: true, [credentialsKeyName]: importEntry });
  return settings;
}
