/**
 * @module Configures the provider for a run. A run that selects part of the configuration tolerates login secrets and
 * credentials that cannot be read, because only the state shows whether it needs them, for example to delete a step.
 */

import { mayDecryptFiles } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import { hasUnknownSecret } from "../../host/login/index.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { openEphemeralResources } from "../evaluate/ephemeral/open-ephemeral-resources.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { ModuleExpressions } from "../evaluate/names/reference-index.ts";
import {
  circuitSecretSettings,
  configureProvider,
  listProviderExpressions,
} from "../evaluate/resources/provider-config.ts";
import { createLoginLookup } from "../plan/ssh-settings-lookup.ts";
import { listConfiguredInstances } from "../select/configured-instances.ts";
import { createSelection } from "../select/selection.ts";
import { isSelective, type RunFilterOptions } from "../select/selection-options.ts";

interface SecretUses {
  /** Returns the expressions that the run evaluates outside the provider block. If undefined, no resource is opened. */
  readonly listUses: (() => readonly ModuleExpressions[]) | undefined;
  /** Whether to report a missing login secret of a selected step at once, instead of when the provider needs it. */
  readonly checksLogins: boolean;
}

/**
 * Opens the ephemeral resources that a run uses, and configures the provider. Errors in secrets that the run may not
 * need are added to `problems` later, when the provider needs such a secret.
 */
export async function prepareProvider(
  loaded: LoadedConfiguration,
  options: RunFilterOptions & { readonly provider: Provider },
  problems: DiagnosticCollector,
  { listUses, checksLogins }: SecretUses,
): Promise<void> {
  const { configuration, evalContext } = loaded;
  const { provider } = options;
  const deferred = isSelective(options) && mayReadSecrets(loaded) ? new DiagnosticCollector() : undefined;
  const isOptional = (name: string) => deferred !== undefined && circuitSecretSettings.includes(name);
  if (listUses !== undefined)
    await openEphemeralResources(
      loaded,
      provider,
      problems,
      () => [listProviderExpressions(evalContext, (name) => !isOptional(name)), ...listUses()],
      deferred && { uses: listProviderExpressions(evalContext, isOptional), deferred },
    );
  const configure: Provider["configure"] = (config, onMissingSecret) => {
    // The apply of a saved plan would otherwise change some hosts before it connects to the affected one.
    if (onMissingSecret !== undefined && checksLogins && lacksSelectedLogin(loaded, options, config))
      onMissingSecret();
    return provider.configure(config, onMissingSecret);
  };
  if (!problems.failed)
    configureProvider(configuration, evalContext, { ...provider, configure }, problems, deferred);
}

const mayReadSecrets = ({ configuration, modules }: LoadedConfiguration): boolean =>
  modules.some((module) => module.configuration.ephemeralResources) || mayDecryptFiles(configuration);

/** Checks whether a selected instance has a login secret that is unknown in the provider's configuration. */
function lacksSelectedLogin(loaded: LoadedConfiguration, options: RunFilterOptions, config: Value): boolean {
  const secrets = getPath(config, at("circuit_logins"));
  const selection = createSelection(options, loaded, { resources: new Map() }, "normal");
  const logins = createLoginLookup(loaded);
  return listConfiguredInstances(loaded).some(
    (instance) =>
      selection.includes(instance.resource, instance) &&
      hasUnknownSecret(secrets, logins.forInstance(instance.resource, instance.key)),
  );
}
