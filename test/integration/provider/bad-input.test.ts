/**
 * Sends invalid input to the real provider. Every invalid request must return a diagnostic that names the attribute, if
 * there is one. Garbage on the socket must not affect other connections.
 */
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { magicCookie } from "../../../provider/server/handshake.ts";
import {
  configureProvider,
  getMetadata,
  getProviderSchema,
  validateProviderConfig,
} from "../../../provider/server/rpc/provider-calls.ts";
import {
  applyResourceChange,
  importResourceState,
  planResourceChange,
  readResource,
  upgradeResourceState,
  validateResourceConfig,
} from "../../../provider/server/rpc/resource-calls.ts";
import type { Diagnostic as WireDiagnostic } from "../../../provider/server/wire/tfplugin6.generated.ts";
import { toWireValue } from "../../../provider/server/wire/values.ts";
import { connectProvider } from "../../../provider/testing/client.ts";
import { useProviderProcesses } from "../../../provider/testing/process.ts";
import { providerSchema } from "../../../src/core/create-provider.ts";
import { encodeMsgpack } from "../../../src/values/msgpack/msgpack.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { dynamicType } from "../../../src/values/type.ts";
import { nullValue, Unknown } from "../../../src/values/value.ts";

const { program, directory, start } = useProviderProcesses("provider/main.ts");

const typeName = "conn3x_file";
const type = schemaType(providerSchema.resources.get(typeName)!);
const none = new Uint8Array();
const nothing = toWireValue(nullValue(type), type);
const file = (settings: PlainObject) =>
  toWireValue(fromPlain({ ssh: { address: "192.0.2.1" }, ...settings }, type), type);
/** Encodes an object whose attribute types do not match the schema. */
const encodeWithWrongTypes = (settings: PlainObject) => {
  const right = fromPlain({ path: "/srv/a", ssh: { address: "192.0.2.1" } }, type);
  const fields = new Map(right.data as ReadonlyMap<string, ReturnType<typeof fromPlain>>);
  for (const [name, value] of Object.entries(settings)) fields.set(name, fromPlain(value, dynamicType));
  // Encode each overridden attribute with its own type instead of the declared one, as a faulty engine would.
  const entries = [...fields].sort(([a], [b]) => (a < b ? -1 : 1));
  const body = entries.flatMap(([name, value]) => [
    Buffer.from([0xa0 + name.length]),
    Buffer.from(name),
    encodeMsgpack(
      value,
      name in settings ? value.type : type.kind === "object" ? type.attributes[name]! : type,
    ),
  ]);
  return { msgpack: Buffer.concat([Buffer.from([0xde, 0, entries.length]), ...body]), json: none };
};

/** Formats each diagnostic as `summary @ attribute`. */
const summarizeDiagnostics = (diagnostics: readonly WireDiagnostic[]) =>
  diagnostics.map(({ summary, attribute }) => {
    const steps = attribute?.steps.map(({ selector }) => String(selector.value));
    return steps === undefined ? summary : `${summary} @ ${steps.join(".")}`;
  });

it("survives a SIGINT during startup", async () => {
  // The preload script sends SIGINT when the program loads its first library.
  const preload = join(directory(), "interrupt.cjs");
  writeFileSync(
    preload,
    `const Module = require("node:module");
const load = Module._load;
Module._load = function (name, ...more) {
  if (/http2$/.test(name)) process.kill(process.pid, "SIGINT");
  return load.call(this, name, ...more);
};
`,
  );
  const { client } = await start({ environment: { NODE_OPTIONS: `--require ${preload}` } });
  expect((await client.call(getMetadata, {})).diagnostics).toEqual([]);
});

describe("an unknown resource type", () => {
  it("is reported by every resource call", async () => {
    const { client } = await start();
    const wrong = { typeName: "conn3x_nope" };
    const answers: readonly (readonly WireDiagnostic[])[] = [
      (
        await client.call(validateResourceConfig, {
          ...wrong,
          clientCapabilities: undefined,
          config: nothing,
        })
      ).diagnostics,
      (
        await client.call(upgradeResourceState, {
          ...wrong,
          version: 0n,
          rawState: { json: Buffer.from("{}") },
        })
      ).diagnostics,
      (await client.call(readResource, { ...wrong, currentState: nothing, private: none })).diagnostics,
      (
        await client.call(planResourceChange, {
          ...wrong,
          priorState: nothing,
          config: nothing,
          priorPrivate: none,
        })
      ).diagnostics,
      (
        await client.call(applyResourceChange, {
          ...wrong,
          priorState: nothing,
          plannedState: nothing,
          config: nothing,
          plannedPrivate: none,
        })
      ).diagnostics,
      (await client.call(importResourceState, { ...wrong, id: "web/one:/srv/a" })).diagnostics,
    ];
    for (const diagnostics of answers) {
      expect(diagnostics).toHaveLength(1);
      expect(diagnostics[0]?.severity).toBe(1);
      expect(`${diagnostics[0]?.summary} ${diagnostics[0]?.detail}`).toContain("conn3x_nope");
    }
  });
});

describe("an invalid value", () => {
  it("is reported with its attribute if it has the wrong type", async () => {
    const { client } = await start();
    const answer = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config: encodeWithWrongTypes({ content: ["a list"] }),
    });
    expect(summarizeDiagnostics(answer.diagnostics)).toEqual(["Invalid value @ content"]);
    const planned = await client.call(planResourceChange, {
      typeName,
      priorState: nothing,
      config: encodeWithWrongTypes({ ssh: "no block" }),
      priorPrivate: none,
    });
    expect(summarizeDiagnostics(planned.diagnostics)).toEqual(["Invalid value @ ssh"]);
  });

  it("is reported with its attribute if it is unknown in a prior state or an apply", async () => {
    const { client } = await start();
    const unknown = file({ path: "/srv/a", content: new Unknown() });
    const read = await client.call(readResource, { typeName, currentState: unknown, private: none });
    expect(summarizeDiagnostics(read.diagnostics)).toEqual(["Invalid value @ content"]);
    const deep = file({ path: "/srv/a", content: "a", ssh: { address: new Unknown() } });
    const applied = await client.call(applyResourceChange, {
      typeName,
      priorState: nothing,
      plannedState: deep,
      config: deep,
      plannedPrivate: none,
    });
    expect(summarizeDiagnostics(applied.diagnostics)).toEqual(["Invalid value @ ssh.address"]);
    expect(applied.newState).toBeUndefined();
    const planned = await client.call(planResourceChange, {
      typeName,
      priorState: unknown,
      config: file({ path: "/srv/a" }),
      priorPrivate: none,
    });
    expect(summarizeDiagnostics(planned.diagnostics)).toEqual(["Invalid value @ content"]);
    // During validation and planning, any value in the configuration may be unknown.
    const valid = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config: deep,
    });
    expect(valid.diagnostics).toEqual([]);
  });

  it("is reported with its attribute if it fails the kind's validation", async () => {
    const { client } = await start();
    const { diagnostics } = await client.call(validateResourceConfig, {
      clientCapabilities: undefined,
      typeName,
      config: file({ path: "relative", mode: "999" }),
    });
    expect(
      summarizeDiagnostics(diagnostics)
        .map((text) => text.replace(/.* @ /, ""))
        .sort(),
    ).toEqual(["mode", "path"]);
  });

  it("is reported in the provider configuration", async () => {
    const { client } = await start();
    const config = { msgpack: Buffer.from("81a3737368a178", "hex"), json: none };
    for (const answer of [
      (await client.call(validateProviderConfig, { config })).diagnostics,
      (await client.call(configureProvider, { engineVersion: "1.12.6", config })).diagnostics,
    ]) {
      expect(answer).toHaveLength(1);
      expect(answer[0]?.severity).toBe(1);
    }
  });
});

describe("a stored object", () => {
  const upgrade = async (version: number, json: string) => {
    const { client } = await start();
    const { diagnostics, upgradedState } = await client.call(upgradeResourceState, {
      typeName,
      version: BigInt(version),
      rawState: { json: Buffer.from(json) },
    });
    expect(upgradedState).toBeUndefined();
    return diagnostics.map(({ summary, detail }) => `${summary}: ${detail}`).join();
  };

  it("is rejected if it has a newer schema version, is malformed or has the wrong type", async () => {
    expect(await upgrade(99, "{}")).toContain("Upgrade Conn3x on this machine");
    expect(await upgrade(2, "{")).toContain("It is not valid JSON");
    expect(await upgrade(2, "[]")).toContain("It is not a JSON object");
    expect(await upgrade(2, '{"content": ["a"]}')).toContain("content");
    expect(await upgrade(2, "")).toContain(typeName);
  });
});

describe("the gRPC server", () => {
  const send = (path: string, bytes: Buffer) =>
    new Promise<void>((resolve) => {
      const socket = connect(path, () => socket.write(bytes));
      socket.on("error", () => undefined);
      socket.on("close", () => resolve());
      setTimeout(() => socket.destroy(), 300);
    });
  const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

  it.each([
    ["with TLS", {}],
    ["without TLS", { plain: true }],
  ])("closes only the connection that sent garbage or a truncated message, %s", async (_, options) => {
    const provider = await start(options);
    const { client, socketPath } = provider;
    await client.call(getMetadata, {});
    await send(socketPath, Buffer.alloc(0));
    await send(socketPath, Buffer.from("GET / HTTP/1.1\r\n\r\n"));
    await send(socketPath, Buffer.alloc(100_000, 0xff));
    await send(socketPath, preface.subarray(0, 10));
    // Send a frame that is shorter than its declared length, and then a frame of an unknown type.
    await send(socketPath, Buffer.concat([preface, Buffer.from("000fff000100000001", "hex")]));
    await send(socketPath, Buffer.concat([preface, Buffer.from("000001ee000000000000", "hex")]));
    expect((await client.call(getMetadata, {})).resources.length).toBeGreaterThan(10);
    expect(provider.process.exitCode).toBeNull();
  });

  it("returns a diagnostic for a malformed message in every resource call", async () => {
    const { client } = await start();
    for (const { name } of [validateResourceConfig, readResource, planResourceChange, applyResourceChange]) {
      const answer = await client.raw(`/tfplugin6.Provider/${name}`, Buffer.from("0aff", "hex"));
      expect(answer.toString("utf8"), name).toContain("Internal error in Conn3x");
    }
    expect((await client.call(getProviderSchema, {})).diagnostics).toEqual([]);
  });

  it("keeps serving after a call is cancelled", async () => {
    const { client } = await start();
    const identity = (bytes: Buffer) => bytes;
    // This host accepts connections but never responds.
    const silent = createServer(() => undefined).listen(0, "127.0.0.1");
    onTestFinished(() => void silent.close());
    await new Promise((resolve) => silent.once("listening", resolve));
    const { port } = silent.address() as AddressInfo;
    const request = planResourceChange.request.encode({
      typeName,
      priorState: nothing,
      config: file({
        path: "/srv/a",
        content: "a",
        ssh: { address: "127.0.0.1", port, connect_timeout: 30 },
      }),
      priorPrivate: none,
    });
    const ended = new Promise<string>((resolve) => {
      const call = client.grpc.makeUnaryRequest(
        `/tfplugin6.Provider/${planResourceChange.name}`,
        identity,
        identity,
        request,
        (error) => resolve(error?.details ?? "answered"),
      );
      setTimeout(() => call.cancel(), 200);
    });
    expect(await ended).toMatch(/cancel/i);
    expect((await client.call(getMetadata, {})).resources.length).toBeGreaterThan(10);
  });

  it("keeps serving one client after another has disconnected", async () => {
    const { client, socketPath } = await start({ plain: true });
    const other = connectProvider(socketPath);
    const config = file({ path: "/srv/a", content: "a" });
    expect(
      (await other.call(validateResourceConfig, { clientCapabilities: undefined, typeName, config }))
        .diagnostics,
    ).toEqual([]);
    expect(
      (await client.call(validateResourceConfig, { clientCapabilities: undefined, typeName, config }))
        .diagnostics,
    ).toEqual([]);
    other.close();
    await new Promise((resolve) => setTimeout(resolve, 200));
    expect(
      (await client.call(validateResourceConfig, { clientCapabilities: undefined, typeName, config }))
        .diagnostics,
    ).toEqual([]);
  });
});

describe("the process", () => {
  it("keeps running after its stdin, stdout and stderr are closed", async () => {
    const child = spawn(process.execPath, [program()], {
      env: { ...process.env, [magicCookie.name]: magicCookie.value, PLUGIN_PROTOCOL_VERSIONS: "6" },
      stdio: ["pipe", "pipe", "pipe"],
    });
    const exited = new Promise((resolve) => child.on("exit", resolve));
    const line = await new Promise<string>((resolve) =>
      child.stdout.once("data", (data) => resolve(`${data}`)),
    );
    const socketPath = line.split("|")[3]!;
    child.stdin.end();
    child.stdout.destroy();
    child.stderr.destroy();
    const client = connectProvider(socketPath);
    // This malformed request makes the provider write to its closed log stream.
    await client.raw("/tfplugin6.Provider/ReadResource", Buffer.from("0aff", "hex"));
    expect((await client.call(getMetadata, {})).resources.length).toBeGreaterThan(10);
    await client.raw("/plugin.GRPCController/Shutdown");
    client.close();
    expect(await exited).toBe(0);
  });
});
