/** Tests the requests of the `http` backend and its handling of responses. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type HttpStateServer, startHttpStateServer } from "../../testing/http-state-server.ts";
import {
  listInstanceKeys,
  lockOptions,
  storedInstance,
  storeInstances,
} from "../../testing/store-instances.ts";
import { pushState } from "../edit.ts";
import { openStore } from "../open-store.ts";
import { peekState } from "../read-without-lock.ts";
import { BackendError, type StateBackend } from "../state-backend.ts";
import { createHttpBackend } from "./http-backend.ts";
import { parseHttpSettings } from "./http-settings.ts";
import type { BackendSettingValues } from "./settings.ts";

let server: HttpStateServer;
let folder: string;
const before = process.cwd();
beforeEach(async () => {
  server = await startHttpStateServer();
  folder = mkdtempSync(join(tmpdir(), "conn3x-http-state-"));
  process.chdir(folder);
});
afterEach(async () => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
  await server.close();
});

/** Creates a backend for the test server that retries without a delay. */
function backend(more: BackendSettingValues = {}, timeout = 5000): StateBackend {
  const { address } = server;
  const locks = { lock_address: address, unlock_address: address };
  const settings = parseHttpSettings({ address, ...locks, retry_wait_min: 0, ...more }, (problem) => {
    throw new Error(problem.detail);
  })!;
  return createHttpBackend({ ...settings, transport: { ...settings.transport, timeout } });
}

const store = (...keys: readonly string[]) => storeInstances(backend(), ...keys);

const listRequests = () =>
  server.requests.map(({ method, path }) => `${method} ${path.replace(/ID=.*/, "ID=…")}`);

describe("requests", () => {
  test("locks, reads, writes with the lock ID, and unlocks", async () => {
    expect(await store("x")).toEqual([]);
    expect(listRequests()).toEqual([
      "LOCK /state",
      "GET /state",
      "GET /state",
      "POST /state?ID=…",
      "UNLOCK /state",
    ]);
    const [lock, , , post, unlock] = server.requests;
    const { ID, Operation, Who, Path } = JSON.parse(lock!.body);
    expect({ Operation, Path }).toEqual({ Operation: "OperationTypeApply", Path: server.address });
    expect(Who).toMatch(/.@./);
    expect(post!.path).toBe(`/state?ID=${ID}`);
    expect(post!.headers).toMatchObject({ "content-type": "application/json" });
    expect(JSON.parse(unlock!.body).ID).toBe(ID);
    expect(listInstanceKeys(server.state)).toEqual(["x"]);
    expect(readdirSync(".conn3x")).toEqual([]);
    expect(existsSync("errored.tfstate")).toBe(false);
  });

  test("uses the configured methods, headers and credentials", async () => {
    server.respond = ({ method }) => (method === "GET" ? { status: 404 } : { status: 200 });
    const at = backend({
      update_method: "PUT",
      lock_method: "POST",
      unlock_method: "DELETE",
      username: "me",
      password: "p:w",
      headers: { "X-Team": "a" },
    });
    const { lock } = await at.lock(lockOptions);
    await at.write(at.encode(["{}"]));
    await lock!.release();
    expect(server.requests.map(({ method }) => method)).toEqual(["POST", "PUT", "DELETE"]);
    for (const { headers } of server.requests)
      expect(headers).toMatchObject({
        "x-team": "a",
        authorization: `Basic ${Buffer.from("me:p:w").toString("base64")}`,
      });
  });

  test("sends the credentials in an address only to that address", async () => {
    const withLogin = (login: string) => server.address.replace("//", `//${login}@`);
    const at = backend({ address: withLogin("me:p%3Aw"), unlock_address: withLogin("you") });
    const { lock } = await at.lock(lockOptions);
    await at.write(at.encode(["{}"]));
    await lock!.release();
    const basic = (login: string) => `Basic ${Buffer.from(login).toString("base64")}`;
    expect(server.requests.map(({ method, headers }) => [method, headers.authorization])).toEqual([
      ["LOCK", undefined],
      ["POST", basic("me:p:w")],
      ["UNLOCK", basic("you:")],
    ]);
  });

  test("skips locking if lock_address is not set", async () => {
    const at = backend({ lock_address: "", unlock_address: "" });
    const { lock } = await at.lock(lockOptions);
    await at.write(at.encode(["{}"]));
    expect(await lock!.release()).toEqual([]);
    expect(listRequests()).toEqual(["POST /state"]);
  });

  test("sends the credentials and query of an address but omits them from the backend's name", async () => {
    const address = server.address.replace("http://", "http://me:secret@");
    const at = backend({ address: `${address}?token=hidden` });
    expect(at.name).toBe(server.address);
    await at.read();
    expect(server.requests[0]).toMatchObject({
      path: "/state?token=hidden",
      headers: { authorization: `Basic ${Buffer.from("me:secret").toString("base64")}` },
    });
  });
});

describe("the lock", () => {
  const other = {
    ID: "abc",
    Operation: "OperationTypePlan",
    Who: "her@there",
    Created: "2026-01-01T00:00:00Z",
  };

  test.each([409, 423])("is reported with its holder if the server returns status %d", async (status) => {
    server.respond = ({ method }) =>
      method === "LOCK" ? { status, body: JSON.stringify(other) } : undefined;
    const { problem } = await backend().lock(lockOptions);
    expect(problem?.summary).toBe("Error acquiring the state lock");
    for (const part of ["abc", "plan", "her@there", "conn3x force-unlock abc"])
      expect(problem?.detail).toContain(part);
    // The local lock must have been released as well.
    expect(readdirSync(".conn3x")).toEqual([]);
  });

  test("is acquired if its holder releases it within the timeout", async () => {
    server.lock = JSON.stringify(other);
    setTimeout(() => {
      server.lock = undefined;
    }, 300);
    const { lock } = await backend().lock({ ...lockOptions, timeout: 10_000 });
    expect(JSON.parse(server.lock!).ID).toBe(lock!.info.ID);
  });

  test("excludes other local runs even if the server does not support locking", async () => {
    const first = await backend({ lock_address: "" }).lock(lockOptions);
    const { problem } = await backend({ lock_address: "" }).lock(lockOptions);
    expect(problem?.summary).toBe("Error acquiring the state lock");
    await first.lock!.release();
  });

  test("is acquired even if the response to the first request is lost", async () => {
    let lost = false;
    server.respond = ({ method, body }) => {
      if (method !== "LOCK" || lost) return undefined;
      lost = true;
      server.lock = body;
      return { closesConnection: true };
    };
    const { lock } = await backend().lock(lockOptions);
    expect(lock).toBeDefined();
  });

  test("causes an error that suggests force-unlock if it cannot be released", async () => {
    server.respond = ({ method }) => (method === "UNLOCK" ? { status: 500 } : undefined);
    const { lock } = await backend().lock(lockOptions);
    expect(await lock!.release()).toEqual([
      expect.objectContaining({
        summary: "Error releasing the state lock",
        detail: expect.stringContaining(`conn3x force-unlock ${lock!.info.ID}`),
      }),
    ]);
  });

  test("is released by force-unlock only if the ID matches", async () => {
    server.lock = JSON.stringify(other);
    expect(await backend().forceUnlock("x")).toMatchObject({ severity: "error" });
    expect(server.lock).toBeDefined();
    expect(await backend().forceUnlock("abc")).toBeUndefined();
    expect(server.lock).toBeUndefined();
  });
});

describe("unexpected responses", () => {
  test.each([
    ["a login page", { status: 200, body: "<!doctype html><p>Log in" }, /returned a web page/],
    ["a body that is not JSON", { status: 200, body: "hello" }, /does not contain a JSON object/],
    ["status 401", { status: 401 }, /status 401\. The credentials are missing or invalid/],
    ["status 403", { status: 403 }, /status 403\. The configured credentials are not authorized/],
    [
      "status 500",
      { status: 500, body: "secret trace" },
      /status 500\. The server reported an internal error/,
    ],
    ["a checksum mismatch", { status: 200, body: "{}", headers: { "content-md5": "AAAA" } }, /Content-MD5/],
    ["an empty body", { status: 200, body: "" }, undefined],
  ])("handles %s", async (_, response, expected) => {
    server.respond = () => response;
    const { file, problem } = await peekState(backend({ retry_max: 1 }));
    if (expected === undefined) return expect(file).toMatchObject({ serial: 0 });
    expect(`${problem?.summary}: ${problem?.detail}`).toMatch(expected);
    expect(problem?.detail).not.toContain("secret trace");
    expect(server.requests.length).toBe(response.status === 500 ? 2 : 1);
  });

  test("reports a timeout if the server does not respond", async () => {
    server.respond = () => ({ hangs: true });
    const { problem } = await peekState(backend({ retry_max: 0 }, 200));
    expect(problem).toMatchObject({
      summary: "Failed to read state",
      detail: `${server.address}: the server did not respond in time.`,
    });
  });

  test("reports a refused connection", async () => {
    await server.close();
    const { problem } = await peekState(backend({ retry_max: 0 }));
    expect(problem?.detail).toBe(`${server.address}: the server refused the connection.`);
  });

  test("retries a temporary failure after the Retry-After delay", async () => {
    server.state = undefined;
    server.respond = () =>
      server.requests.length < 3 ? { status: 503, headers: { "retry-after": "0" } } : undefined;
    expect((await peekState(backend({ retry_max: 2, retry_wait_min: 9 }))).file).toBeDefined();
    expect(server.requests.length).toBe(3);
  });

  test("preserves the method in redirects and sends no credentials to another server", async () => {
    const login = { username: "me", password: "secret", headers: { "X-Key": "k" } };
    server.respond = ({ path }) =>
      path === "/state" ? { status: 307, headers: { location: "/state?x=1" } } : undefined;
    const at = backend(login);
    await at.write(at.encode(["{}"]));
    expect([server.requests[1]!.method, server.state]).toEqual(["POST", "{}"]);
    expect(server.requests[1]!.headers).toMatchObject({ authorization: expect.anything(), "x-key": "k" });
    const second = await startHttpStateServer();
    server.respond = () => ({ status: 307, headers: { location: `${second.address}?x=1` } });
    expect((await peekState(backend(login))).file).toBeDefined();
    expect(second.requests[0]!.headers).not.toMatchObject({ authorization: expect.anything() });
    expect(second.requests[0]!.headers).not.toMatchObject({ "x-key": expect.anything() });
    await second.close();
  });
});

describe("a state that cannot be uploaded", () => {
  const failing = { status: 503 };

  test("is saved locally and uploaded by the next run", async () => {
    await store("x");
    server.respond = ({ method }) => (method === "POST" ? failing : undefined);
    const diagnostics = await store("y");
    expect(diagnostics.map(({ summary }) => summary)).toEqual(["Failed to save state"]);
    expect(diagnostics[0]!.detail).toMatch(/errored\.tfstate.*state push errored\.tfstate/s);
    expect(listInstanceKeys(readFileSync("errored.tfstate", "utf8"))).toEqual(["x", "y"]);
    expect(statSync("errored.tfstate").mode & 0o777).toBe(0o600);
    expect(server.lock).toBeUndefined();

    server.respond = undefined;
    expect(listInstanceKeys(server.state)).toEqual(["x"]);
    const kept = readFileSync("errored.tfstate");
    const { warnings } = await openStore(backend());
    expect(warnings).toMatchObject([
      {
        severity: "warning",
        detail: expect.stringContaining("Delete errored.tfstate, which is no longer needed."),
      },
    ]);
    expect(listInstanceKeys(server.state)).toEqual(["x", "y"]);
    expect(readdirSync(".conn3x")).toEqual([]);
    expect(readFileSync("errored.tfstate").equals(kept)).toBe(true);
    // The warning appears only once, because the journal has been deleted.
    expect((await openStore(backend())).warnings).toEqual([]);
  });

  test("does not cause a warning to delete errored.tfstate if that file differs or is empty", async () => {
    await store("x");
    server.respond = ({ method }) => (method === "POST" ? failing : undefined);
    await store("y");
    server.respond = undefined;
    const state = JSON.parse(readFileSync("errored.tfstate", "utf8"));
    const journal = readdirSync(".conn3x").map((name) => `.conn3x/${name}`);
    const before = [server.state, ...journal.map((path) => readFileSync(path))] as const;
    for (const text of [
      { ...state, serial: state.serial + 1 },
      { ...state, lineage: "other" },
    ]
      .map((one) => JSON.stringify(one))
      .concat("")) {
      writeFileSync("errored.tfstate", text);
      server.state = before[0];
      journal.forEach((path, i) => {
        writeFileSync(path, before[i + 1]!);
      });
      expect((await openStore(backend())).warnings).toEqual([]);
      expect(listInstanceKeys(server.state)).toEqual(["x", "y"]);
    }
  });

  test("is not uploaded again after another engine has pushed it", async () => {
    await store("x");
    server.respond = ({ method }) => (method === "POST" ? failing : undefined);
    await store("y");
    server.respond = undefined;
    // OpenTofu increments the serial when it pushes a state.
    const pushed = JSON.parse(readFileSync("errored.tfstate", "utf8"));
    server.state = JSON.stringify({ ...pushed, serial: pushed.serial + 1 }, undefined, 1);
    expect(await store()).toEqual([]);
    expect(JSON.parse(server.state).serial).toBe(pushed.serial + 1);
    expect(readdirSync(".conn3x")).toEqual([]);
  });

  test("can be uploaded with conn3x state push", async () => {
    await store("x");
    server.respond = ({ method }) => (method === "POST" ? failing : undefined);
    await store("y");
    server.respond = undefined;
    const text = readFileSync("errored.tfstate", "utf8");
    expect(
      await pushState({ path: backend(), operation: "state push", lockTimeout: 0 }, Buffer.from(text), false),
    ).toEqual([]);
    expect(listInstanceKeys(server.state)).toEqual(["x", "y"]);
    expect(await store()).toEqual([]);
  });

  test("does not overwrite a state that another program wrote in the meantime", async () => {
    await store("x");
    const at = backend();
    const { lock } = await at.lock(lockOptions);
    const { store: mine } = await openStore(at);
    mine!.put("conn3x_file", "a", storedInstance("y"));
    const externalState = JSON.stringify({
      ...JSON.parse(server.state!),
      outputs: { a: { value: "1", type: "string" } },
    });
    server.state = externalState;
    expect((await mine!.close()).map(({ detail }) => detail)).toEqual([
      expect.stringContaining("another program modified the state during this run"),
    ]);
    await lock!.release();
    expect(server.state).toBe(externalState);
    // The next run must not overwrite the state either.
    expect((await store())[0]?.summary).toBe("State journal does not match the state");
    expect(server.state).toBe(externalState);
  });
});

test("works with a server that reformats the state", async () => {
  await store("x");
  server.respond = ({ method, body }) => {
    if (method !== "POST") return undefined;
    // Reverse the order of the fields and remove the whitespace.
    server.state = JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(body)).reverse()));
    return { status: 200 };
  };
  expect(await store("y")).toEqual([]);
  expect(await store("z")).toEqual([]);
  expect(listInstanceKeys(server.state)).toEqual(["x", "y", "z"]);
});

test("reads a killed run's changes from the journal and uploads them in the next run", async () => {
  await store("x");
  const at = backend();
  const { lock } = await at.lock(lockOptions);
  const { store: killed } = await openStore(at);
  killed!.put("conn3x_file", "a", storedInstance("y"));
  await killed!.durable();
  // Simulate a killed process: release the lock without closing the store.
  await lock!.release();
  expect(listInstanceKeys(server.state)).toEqual(["x"]);
  const { file } = await peekState(backend());
  expect([...file!.resources.values()].flatMap(({ instances }) => [...instances.keys()])).toEqual(["x", "y"]);
  expect(await store()).toEqual([]);
  expect(listInstanceKeys(server.state)).toEqual(["x", "y"]);
});

test("throws a BackendError if the server rejects a read", async () => {
  server.respond = () => ({ status: 403 });
  await expect(backend().read()).rejects.toBeInstanceOf(BackendError);
});
