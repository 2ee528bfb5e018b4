import { expect, test } from "vitest";
import { createProvider } from "../../src/core/index.ts";
import { memoryHosts, memoryKinds } from "../../src/engine/testing/memory-hosts.ts";
import { memoryProject, unitHandler } from "../../src/engine/testing/memory-project.ts";
import type { Session } from "../../src/host/ssh/session.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { nullValue } from "../../src/values/value.ts";
import { withFinalRunPlans } from "./final-run-plans.ts";
import { withRunWarnings } from "./run-warnings.ts";

const addresses = ["h0", "h1", "h2"];

/** Opens a provider as for a direct run. `recorded` lists the hosts that receive the record of a final run. */
function openProvider() {
  const fleet = memoryHosts(addresses);
  const recorded: string[] = [];
  const sessions = new Map<string, Session>();
  const session = (login: Parameters<typeof fleet.session>[0]) =>
    sessions.getOrInsertComputed(login.address, () => ({
      ...fleet.session(login),
      mutate: async ({ text }) => {
        if (text.includes(".handler") && text.includes("mkdir")) recorded.push(login.address);
        return { status: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
      },
    }));
  const core = createProvider({
    engine: "standalone",
    kinds: memoryKinds,
    sessions: { session, close: async () => undefined },
  });
  const provider = withRunWarnings(withFinalRunPlans(core));
  provider.configure(nullValue(schemaType(provider.schema.provider)));
  return { provider, recorded };
}

/** Plans the deletion of a step and its handler on each host. Only the first handler waits for the plans of the steps. */
async function planDeletions() {
  const project = memoryProject(addresses);
  const step =
    'step "s" {\nservice {\nname = "unit1"\nrunning = true\non_remove = "delete"\n}\nnotify = [handler.h]\n}\n';
  const body = step + unitHandler("h", 0);
  project.write(`circuit "c" {\nhosts = { h0 = "h0", h1 = "h1", h2 = "h2" }\n${body}}\n`);
  await project.apply("1");
  const { changes } = (await project.apply("1", { mode: "destroy" })).plan!;
  const { provider } = openProvider();
  const planRole = (role: string) =>
    changes
      .filter((change) => change.role === role)
      .map(async ({ type, before: prior }) => {
        const request = { type, prior, config: nullValue(prior.type) };
        const response = await provider.planResource({ ...request, priorPrivate: new Uint8Array() });
        return { ...request, ...response, plannedPrivate: response.private };
      });
  const handlers = planRole("handler");
  await Promise.all(handlers.slice(1));
  await Promise.all(planRole("step"));
  return Promise.all(handlers);
}

test("announces the final run on each host, also if a handler is planned before its step", async () => {
  const warnings = (await planDeletions()).flatMap(({ diagnostics }) => diagnostics);
  expect(warnings.map(({ summary }) => summary).sort()).toEqual(
    addresses.map((host) => `This run restarts service unit0 on ${host}`),
  );
});

test.each([
  ["first", [0, 1, 2]],
  ["last", [2, 1, 0]],
])(
  "records each final run before any step is removed, if the waiting handler is deleted %s",
  async (_, order) => {
    const deletions = await planDeletions();
    const { provider, recorded } = openProvider();
    for (const index of order) {
      const { type, prior, config, planned, plannedPrivate } = deletions[index]!;
      const response = await provider.applyResource({ type, prior, config, planned, plannedPrivate });
      expect(response.diagnostics).toEqual([]);
    }
    expect(recorded.sort()).toEqual(addresses);
  },
);
