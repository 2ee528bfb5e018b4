/**
 * Tests that the first read of a host prefetches all of its stored instances, and that each response is used only once.
 */
import { beforeEach, describe, expect, test, vi } from "vitest";
import { providerSchema } from "../../../core/create-provider.ts";
import type { Provider, ReadRequest } from "../../../core/provider.ts";
import { upgradeState } from "../../../core/stored/upgrade-state.ts";
import { warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { jsonText, toJson } from "../../../values/json/json.ts";
import { getPath } from "../../../values/nested-values.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { objectOf, stringType } from "../../../values/type.ts";
import type { Value } from "../../../values/value.ts";
import type { RefreshSshResolverFactory } from "../state/instance-ssh-settings.ts";
import type { EngineStateInstance } from "../state/state-instances.ts";
import { preparePrefetch } from "./prefetch.ts";

const withPrefetch = (...args: Parameters<typeof preparePrefetch>) => preparePrefetch(...args)(args[0]);

const type = "conn3x_file";
const schema = providerSchema.resources.get(type)!;
const providerAddress = 'provider["registry.opentofu.org/conn3x/conn3x"]';

const json = (host: string, path: string): string =>
  jsonText(
    toJson(fromPlain({ path, id: path, ssh: { address: host } }, schemaType(schema)), schemaType(schema)),
  );

/** Builds an object as the engine would pass it to a read, which is after a round trip through the state. */
const object = (host: string, path: string): Value =>
  upgradeState(type, schema, schema.version, json(host, path)).value!;

const storedInstance = (host: string, path: string, provider = providerAddress): EngineStateInstance => ({
  provider,
  resource: `${type}.a`,
  type,
  name: "a",
  key: host,
  schemaVersion: schema.version,
  attributes: json(host, path),
  sensitivePaths: "[]",
  private: Buffer.from(path),
});

const request = (host: string, path: string): ReadRequest => ({
  type,
  current: object(host, path),
  private: Buffer.from(path),
});

let reads: string[];
let logins: string[];
/** A fake provider that records each read and returns the object unchanged. */
const provider = {
  schema: providerSchema,
  upgradeState: (name: string, version: number, text: string) => upgradeState(name, schema, version, text),
  readResource: async ({ current, private: privateData, login }: ReadRequest) => {
    const at = (name: string) => getPath(current, [{ attribute: "ssh" }, { attribute: name }])?.data;
    if (login !== undefined) logins.push(String(getPath(login, [{ attribute: "user" }])?.data));
    reads.push(`${at("address")} ${getPath(current, [{ attribute: "path" }])?.data}`);
    return { state: current, private: privateData, diagnostics: [] };
  },
} as unknown as Provider;

beforeEach(() => {
  reads = [];
  logins = [];
});

const all = [storedInstance("a", "/1"), storedInstance("a", "/2"), storedInstance("b", "/1")];

test("the first read of a host prefetches only the instances on that host", async () => {
  const { readResource } = withPrefetch(provider, Promise.resolve(all));
  const { state } = await readResource(request("a", "/1"));
  expect(state).toEqual(object("a", "/1"));
  expect(reads).toEqual(["a /1", "a /2"]);
  await readResource(request("a", "/2"));
  expect(reads).toEqual(["a /1", "a /2"]);
  await readResource(request("b", "/1"));
  expect(reads).toEqual(["a /1", "a /2", "b /1"]);
});

test("reads the host again when the same instance is requested twice", async () => {
  const { readResource } = withPrefetch(provider, Promise.resolve(all));
  await readResource(request("b", "/1"));
  await readResource(request("b", "/1"));
  expect(reads).toEqual(["b /1", "b /1"]);
});

test("prefetches again for a second plan in the same run", async () => {
  const wrap = preparePrefetch(provider, Promise.resolve(all));
  await wrap(provider).readResource(request("a", "/1"));
  await wrap(provider).readResource(request("a", "/1"));
  expect(reads).toEqual(["a /1", "a /2", "a /1", "a /2"]);
});

test("upgrades a prefetched object again only for another type or schema version", async () => {
  const counted = { ...provider, upgradeState: vi.fn(provider.upgradeState) };
  const served = preparePrefetch(provider, Promise.resolve(all))(counted);
  await served.readResource(request("a", "/1"));
  served.upgradeState("conn3x_link", schema.version, json("a", "/2"));
  served.upgradeState(type, schema.version + 1, json("a", "/2"));
  expect(counted.upgradeState).toHaveBeenCalledTimes(2);
  expect(served.upgradeState(type, schema.version, json("a", "/2")).value).toEqual(object("a", "/2"));
  expect(counted.upgradeState).toHaveBeenCalledTimes(2);
});

test("stops preparing the reads when the run has ended", async () => {
  const closing = new AbortController();
  const upgrade = vi.fn(() => {
    closing.abort();
    return { diagnostics: [] };
  });
  const served = withPrefetch(
    { ...provider, upgradeState: upgrade },
    Promise.resolve(all),
    undefined,
    closing.signal,
  );
  await expect(served.readResource(request("a", "/1"))).rejects.toThrow("aborted");
  expect(upgrade).toHaveBeenCalledTimes(1);
});

test("does not prefetch instances of another provider configuration", async () => {
  const others = [storedInstance("a", "/1"), storedInstance("a", "/2", `${providerAddress}.other`)];
  const { readResource } = withPrefetch(provider, Promise.resolve(others));
  await readResource(request("a", "/1"));
  expect(reads).toEqual(["a /1"]);
});

test("reads an instance individually if it is not in the state", async () => {
  const { readResource } = withPrefetch(provider, Promise.resolve([]));
  await readResource(request("a", "/9"));
  expect(reads).toEqual(["a /9"]);
});

test("reports a failed prefetch only to the read that requests that instance", async () => {
  const failing = {
    ...provider,
    readResource: async ({ current }: ReadRequest) => {
      if (getPath(current, [{ attribute: "path" }])?.data === "/2") throw new RangeError("defect");
      return { state: current, private: new Uint8Array(), diagnostics: [] };
    },
  };
  const { readResource } = withPrefetch(failing, Promise.resolve(all));
  await readResource(request("a", "/1"));
  await expect(readResource(request("a", "/2"))).rejects.toThrow("defect");
});

describe("a configured login", () => {
  const login = (user: string): Value => fromPlain({ user }, objectOf({ user: stringType }));
  const configured: RefreshSshResolverFactory = () => (one) =>
    one.key === "a" ? { login: login("new") } : one.key === "b" ? { login: login("new"), moved } : undefined;
  const moved = warningDiagnostic("host-address-changed", "Host address changed", "b was elsewhere.");

  test("is used for reads and determines how instances are grouped by host", async () => {
    const stored = Promise.resolve([...all, storedInstance("c", "/1")]);
    const { readResource } = withPrefetch(provider, stored, configured);
    await readResource(request("a", "/2"));
    // Instances with the same configured login are grouped as one host, regardless of their stored logins.
    expect(reads).toEqual(["a /1", "a /2", "b /1"]);
    await readResource(request("c", "/1"));
    expect(logins).toEqual(["new", "new", "new"]);
  });

  test("with a new address produces an address warning that replaces the warning about a reinstalled host", async () => {
    const machineChanged = warningDiagnostic("machine-changed", "Host has been replaced or reinstalled", "");
    const response = { state: object("b", "/1"), private: new Uint8Array(), diagnostics: [machineChanged] };
    const rebuilt = { ...provider, readResource: async () => ({ ...response, rebuilt: true }) };
    const same = { ...provider, readResource: async () => response };
    const readDiagnostics = async (one: Provider) =>
      (await withPrefetch(one, Promise.resolve(all), configured).readResource(request("b", "/1")))
        .diagnostics;
    expect(await readDiagnostics(rebuilt)).toEqual([moved]);
    expect(await readDiagnostics(same)).toEqual([machineChanged, moved]);
  });
});
