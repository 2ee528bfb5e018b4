/**
 * @module Supplies SSH settings for imports that run through OpenTofu or Terraform. They pass only the import ID to the
 * provider, so the host's settings are looked up in the configuration.
 */
import { type Provider, parseCircuitImportId } from "../../../core/index.ts";
import { splitResourceAddress } from "../../../values/address.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { createLoginLookup, type SshSettingsLookup } from "../../plan/ssh-settings-lookup.ts";
import { checkImportHost, type ImportTarget, importLogin, listArguments } from "../../plan/stored/imports.ts";

/** The objects to import and the SSH settings of their hosts. */
export interface ImportSshLookupInput {
  readonly targets: readonly ImportTarget[];
  readonly logins: SshSettingsLookup;
  readonly resources: LoadedConfiguration["resources"];
}

export const createImportSource = (
  targets: readonly ImportTarget[],
  loaded: LoadedConfiguration,
): ImportSshLookupInput => ({
  targets,
  logins: createLoginLookup(loaded),
  resources: loaded.resources,
});

/**
 * Wraps a provider so that each import connects with the SSH settings configured for its host.
 * @param source returns the import targets. It is called on the first import, because most runs do not import anything.
 */
export function withImportLogins(provider: Provider, source: () => ImportSshLookupInput): Provider {
  let known: ImportSshLookupInput | undefined;
  return {
    ...provider,
    async importResource(type, id) {
      known ??= source();
      const { targets, logins, resources } = known;
      const target = targets.find((one) => one.id === id && splitResourceAddress(one.resource).type === type);
      const named = parseCircuitImportId(id);
      const login =
        target !== undefined
          ? importLogin(target, logins)
          : named && logins.forHost(named.circuit, named.host);
      const resource = target && resources.get(target.resource);
      const response = await provider.importResource(type, id, login, resource && listArguments(resource));
      const [first] = response.imported;
      const otherHostWarning = target && first && checkImportHost(target, logins, first);
      return otherHostWarning === undefined
        ? response
        : { ...response, diagnostics: [...response.diagnostics, otherHostWarning] };
    },
  };
}
