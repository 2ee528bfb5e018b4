import { expect, test } from "vitest";
import { resolveLogin } from "../../host/ssh/login/login-defaults.ts";
import type { Session } from "../../host/ssh/session.ts";
import { scriptedSession } from "../testing/session.ts";
import { createMachineRegistry } from "./machine-registry.ts";

const session = (address: string, stdout: string | Error, port = 22): Session => ({
  ...scriptedSession([stdout instanceof Error ? stdout : { stdout }]),
  login: resolveLogin({ address, port }),
});
const id = "e40e11eff59a71a326c33a51dae26422";
const [one, other] = [`machine ${id},boot1,net:[1]\n`, `machine ${id},boot1,net:[2]\n`];

test("warns once about two addresses of the same machine", async () => {
  const machines = createMachineRegistry();
  const [a, b] = [session("10.0.0.1", one), session("web.example", one)];
  expect(await machines.register(a)).toBe(undefined);
  expect(await machines.register(b)).toMatchObject({
    severity: "warning",
    detail: expect.stringContaining("10.0.0.1:22 and web.example:22 connect to the same machine"),
  });
  expect(await machines.register(b)).toBe(undefined);
});

test.each<[string, Session, Session]>([
  ["containers of one machine", session("10.0.0.1", one), session("10.0.0.2", other)],
  ["two logins at one address", session("10.0.0.1", one), session("10.0.0.1", one)],
  ["forwarded ports", session("127.0.0.1", one, 2201), session("localhost", one, 2202)],
  ["hosts that report no identity", session("10.0.0.1", ""), session("10.0.0.2", "")],
  ["unreachable hosts", session("10.0.0.1", new Error()), session("10.0.0.2", new Error())],
])("does not warn about %s", async (_, a, b) => {
  const machines = createMachineRegistry();
  expect([await machines.register(a), await machines.register(b)]).toEqual([undefined, undefined]);
});

test("distinguishes machines at the same address without exposing their machine-id", async () => {
  const of = async (stdout: string | Error) =>
    (await createMachineRegistry().getId(session("10.0.0.1", stdout)))?.id;
  const hash = await of(one);
  expect(hash).toMatch(/^[\da-f]{32}$/);
  expect(hash).not.toBe(id);
  expect(await of(other)).toBe(hash);
  expect(await of(one.replace(id, id.replace("e", "f")))).not.toBe(hash);
});

test.each([
  ["without a machine-id", "machine ,boot1,net:[1]\n"],
  ["whose machine-id is uninitialised", "machine uninitialized,boot1,net:[1]\n"],
  ["that is unreachable", new Error()],
])("returns no ID for a host %s", async (_, stdout) => {
  expect((await createMachineRegistry().getId(session("10.0.0.1", stdout)))?.id).toBe(undefined);
});

test("queries a host once, and again only if the query failed", async () => {
  const machines = createMachineRegistry();
  const host = session("10.0.0.1", one);
  const both = await Promise.all([machines.register(host), machines.getId(host), machines.getId(host)]);
  expect(both[2]).toBe(both[1]);
  expect((host as ReturnType<typeof scriptedSession>).log).toHaveLength(1);
  const failing = scriptedSession([new Error(), { stdout: one }]);
  expect(await machines.getId(failing)).toBe(undefined);
  expect(await machines.getId(failing)).toEqual(both[1]);
  const dumb = scriptedSession([{ stdout: "no machine" }]);
  expect([await machines.getId(dumb), await machines.getId(dumb)]).toEqual([{}, {}]);
  expect(dumb.log).toHaveLength(1);
});
