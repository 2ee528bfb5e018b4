/**
 * @module Supplies the logins for imports under an external engine. The engine passes only an ID to the provider, so
 * the host's configured login is added here, as in the embedded engine.
 */
import { type Provider, parseCircuitImportId } from "../../../core/index.ts";
import { splitResourceAddress } from "../../../values/address.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { createLoginLookup, type LoginLookup } from "../../plan/logins.ts";
import { checkImportHost, type ImportTarget, importLogin } from "../../plan/stored/imports.ts";

/** The objects to import and the configured logins of their hosts. */
export interface ImportLoginInput {
  readonly targets: readonly ImportTarget[];
  readonly logins: LoginLookup;
}

export const createImportSource = (
  targets: readonly ImportTarget[],
  loaded: LoadedConfiguration,
): ImportLoginInput => ({
  targets,
  logins: createLoginLookup(loaded),
});

/**
 * Wraps a provider so that imports use the configured login of their host.
 *
 * @param source called lazily on the first import, because most runs import nothing
 */
export function withImportLogins(provider: Provider, source: () => ImportLoginInput): Provider {
  let known: ImportLoginInput | undefined;
  return {
    ...provider,
    async importResource(type, id) {
      known ??= source();
      const { targets, logins } = known;
      const target = targets.find((one) => one.id === id && splitResourceAddress(one.resource).type === type);
      const named = parseCircuitImportId(id);
      const login =
        target !== undefined
          ? importLogin(target, logins)
          : named && logins.forHost(named.circuit, named.host);
      const response = await provider.importResource(type, id, login);
      const [first] = response.imported;
      const otherHostWarning = target && first && checkImportHost(target, logins, first);
      return otherHostWarning === undefined
        ? response
        : { ...response, diagnostics: [...response.diagnostics, otherHostWarning] };
    },
  };
}
