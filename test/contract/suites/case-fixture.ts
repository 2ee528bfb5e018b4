/**
 * @module The fixture for one contract case. It creates providers whose writes to the host are counted and can be
 * limited.
 */
import { expect } from "vitest";
import { createProvider } from "../../../src/core/create-provider.ts";
import { HostError, type Session, type SessionPool } from "../../../src/host/ssh/index.ts";
import {
  type AppliedInstance,
  createDriver,
  type StoredInstance,
} from "../../../src/sdk/testing/engine-simulator.ts";
import type { ContractHost } from "../../../src/sdk/testing/fixture.ts";
import type { LifecycleCase } from "../../../src/sdk/testing/lifecycle-case.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";

export type CaseFixture = ReturnType<typeof createCaseFixture>;

export function createCaseFixture(
  stage: ContractHost,
  sessions: SessionPool,
  row: LifecycleCase,
  root: string,
) {
  /**
   * Creates the provider for a new run.
   * @param limit the number of writes that may reach the host
   */
  const run = (limit = Infinity) => {
    let writes = 0;
    const provider = createProvider({ sessions: guardWrites(sessions, () => ++writes <= limit) });
    return { provider, driver: createDriver(provider, row.type), writes: () => writes };
  };
  return {
    stage,
    row,
    root,
    run,
    settings: { ...row.settings(root), ssh: stage.ssh } as PlainObject,
    edited: row.edited && { ...row.edited(root), ssh: stage.ssh },
    /** Expects a refresh and a plan to find nothing to do. */
    async expectSettled(stored: StoredInstance, settings: PlainObject): Promise<void> {
      const { driver } = run();
      expect((await driver.plan(await driver.read(stored), settings)).decision.action).toBe("none");
    },
    async expectProven(): Promise<void> {
      if (row.proof) expect(await stage.shell(row.proof(root)), "the host shows the object").toBe(0);
    },
  };
}

export async function expectSuccess(applying: Promise<AppliedInstance>): Promise<AppliedInstance> {
  const applied = await applying;
  const errors = applied.diagnostics.filter(({ severity }) => severity === "error");
  expect(errors, errors[0]?.detail).toEqual([]);
  return applied;
}

/** Wraps a session pool so that a request that may change the host is only sent if `allows` returns true. */
function guardWrites(pool: SessionPool, allows: () => boolean): SessionPool {
  const guard = <T>(send: () => Promise<T>): Promise<T> =>
    allows() ? send() : Promise.reject(new HostError("closed", "host", "the run was killed", ""));
  const guarded = (session: Session): Session =>
    withOverrides(session, {
      mutate: (...request) => guard(() => session.mutate(...request)),
      put: (...request) => guard(() => session.put(...request)),
      run: (request) => (request.reads ? session.run(request) : guard(() => session.run(request))),
      access: withOverrides(session.access, {
        logInAgain: (...request) => guard(() => session.access.logInAgain(...request)),
      }),
    });
  const known = new Map<Session, Session>();
  return withOverrides(pool, {
    session(login) {
      const session = pool.session(login);
      return known.getOrInsertComputed(session, () => guarded(session));
    },
  });
}

const withOverrides = <T extends object>(target: T, overrides: Partial<T>): T =>
  new Proxy(target, {
    get(_, name) {
      const member: unknown = Reflect.get(name in overrides ? overrides : target, name);
      return typeof member === "function" ? member.bind(target) : member;
    },
  });
