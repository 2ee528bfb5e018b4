/**
 * @module Withdraws the refusal of an unavailable host that was only booting. Without the `applying` setting, the provider
 * cannot distinguish the plan of an `apply` with an empty state from the first requests after a machine has been created.
 */
import { isUnreachable, type Provider } from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getSshBlock } from "../../src/host/login/index.ts";
import type { ReadOnlySession } from "../../src/host/ssh/index.ts";
import { waitForBoot } from "./boot-wait.ts";
import { describeRun } from "./engine-command.ts";

const isRefusal = ({ code }: Diagnostic): boolean => code === "unavailable-host-has-changes";

export function withBootingHosts(provider: Provider): Provider {
  const stopping = new AbortController();
  const unseen = new Set<ReadOnlySession>();
  let mayBeApplying = false;
  const staysDown = async (session: ReadOnlySession): Promise<boolean> => {
    await waitForBoot(session, stopping.signal);
    return isUnreachable(session);
  };
  return {
    ...provider,
    configure(config, ...rest) {
      mayBeApplying = describeRun(config).isPhaseGuessed === true;
      return provider.configure(config, ...rest);
    },
    readResource(request) {
      mayBeApplying = false;
      return provider.readResource(request);
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      if (!mayBeApplying) return response;
      const { type, config } = request;
      const read = { type, current: config, private: new Uint8Array(), login: getSshBlock(config)! };
      const session = response.unseen ? provider.findSession?.(read) : undefined;
      if (session !== undefined) unseen.add(session);
      if (unseen.size === 0 || !response.diagnostics.some(isRefusal)) return response;
      const areDown = await Promise.all([...unseen].map(staysDown));
      if (areDown.includes(true)) return response;
      return { ...response, diagnostics: response.diagnostics.filter((one) => !isRefusal(one)) };
    },
    stop() {
      stopping.abort();
      provider.stop();
    },
  };
}
