import { expect, test } from "vitest";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { HostError } from "../../src/host/ssh/index.ts";
import { boolValue, objectValue } from "../../src/values/value.ts";
import { withBootingHosts } from "./booting-hosts.ts";

const refusal = errorDiagnostic("unavailable-host-has-changes", "Refused", "The host is down.");

/** Plans an instance whose host refuses one more connection, and returns the diagnostics. */
async function plan(settings: Parameters<typeof objectValue>[0], defaulted: readonly string[]) {
  let isUp = false;
  const session = {
    login: { defaulted },
    access: { current: () => undefined },
    async reset() {
      isUp = true;
    },
    query: async () => isUp || Promise.reject(new HostError("unreachable", "web", "connection refused")),
  };
  const provider = withBootingHosts({
    configure: () => [],
    findSession: () => session,
    planResource: async () => ({ unseen: true, diagnostics: [refusal] }),
  } as never);
  provider.configure(objectValue(settings));
  return (await provider.planResource({ type: "conn3x_file", config: objectValue({}) } as never)).diagnostics;
}

test("withdraws the refusal once the host has booted", async () => {
  expect(await plan({}, ["connectTimeout"])).toEqual([]);
});

test("does not wait for a host with its own timeout, or in a walk that is known to be a plan", async () => {
  expect(await plan({}, [])).toEqual([refusal]);
  expect(await plan({ applying: boolValue(false) }, ["connectTimeout"])).toEqual([refusal]);
});
