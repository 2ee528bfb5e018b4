/** @module Opens the ephemeral resources that logins depend on, for commands that only connect to hosts. */

import type { Provider } from "../../../core/index.ts";
import { hasUnknownSecret } from "../../../host/login/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { getEarlyScopes } from "../names/early-scopes.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { listProviderExpressions } from "../resources/provider-config.ts";
import { openEphemeralResources } from "./open-ephemeral-resources.ts";

interface LoginSecretSource {
  readonly loaded: LoadedConfiguration;
  readonly provider: Provider;
  readonly problems: DiagnosticCollector;
  /** Receives the errors of the resources that only `circuit_logins` uses. */
  readonly deferred: DiagnosticCollector;
}

/**
 * Opens the ephemeral resources of the provider's `ssh` block and of the circuits' login secrets.
 *
 * @param logins the `ssh` blocks whose secrets are needed. By default, the secrets of all circuits are opened.
 */
export function openLoginSecrets(
  { loaded, provider, problems, deferred }: LoginSecretSource,
  logins?: readonly Value[],
): Promise<void> {
  const { evalContext } = loaded;
  const { module, expressions } = listProviderExpressions(evalContext, (name) => name === "circuit_logins");
  const needed =
    logins === undefined || problems.failed ? expressions : selectMaps(expressions, logins, evalContext);
  const listUses = () => [listProviderExpressions(evalContext, (name) => name === "ssh")];
  return openEphemeralResources(loaded, provider, problems, listUses, {
    uses: { module, expressions: needed },
    deferred,
  });
}

/** Splits `circuit_logins` into the maps that it merges, and returns those that lack a secret for one of the logins. */
function selectMaps(
  expressions: readonly Expression[],
  logins: readonly Value[],
  evalContext: EvaluationContext,
): readonly Expression[] {
  const scopes = getEarlyScopes(evalContext);
  return expressions
    .flatMap((one) => (one.kind === "call" && one.name === "merge" && !one.expandFinal ? one.args : [one]))
    .filter((map) => {
      const { value } = unmarkDeep(evaluate(map, scopes.scope({})).value);
      return logins.some((ssh) => hasUnknownSecret(value, ssh));
    });
}
