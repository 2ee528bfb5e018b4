/** Tests the startup and shutdown of a provider process, as driven by OpenTofu. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { status as grpcStatus } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { magicCookie } from "../../../provider/server/handshake.ts";
import { defineRawMethod } from "../../../provider/server/plugin-services.ts";
import { getMetadata } from "../../../provider/server/rpc/provider-calls.ts";
import { connectProvider } from "../../../provider/testing/client.ts";
import { useProviderProcesses } from "../../../provider/testing/process.ts";

const { program, directory, start } = useProviderProcesses();
const typeName = "conn3x_note";

describe("a provider that is started manually", () => {
  it("prints a description of itself and exits with status 1", () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [program()], { encoding: "utf8" });
    expect(status).toBe(1);
    expect(stdout).toBe("");
    expect(stderr).toContain("the Conn3x provider for OpenTofu and Terraform, version 0.0.0");
  });
});

describe("a provider that is started without Node.js on the PATH", () => {
  it("reports the problem on stdout, which engines display", () => {
    const { status, stdout } = spawnSync(program(), { env: { PATH: directory() }, encoding: "utf8" });
    expect([status, stdout]).toEqual([
      127,
      "Conn3x's provider needs Node.js 26 or newer, and there is no node on the PATH\n",
    ]);
    const { PATH } = process.env;
    expect(spawnSync(program(), { env: { PATH }, encoding: "utf8" }).stderr).toContain("version 0.0.0");
  });
});

describe("the handshake", () => {
  it("announces a certificate and a socket in a private directory", async () => {
    const { line, socketPath } = await start();
    expect(line).toMatch(/^1\|6\|unix\|\/.*\/provider\.sock\|grpc\|[A-Za-z0-9+/]{300,}$/);
    expect(statSync(dirname(socketPath)).mode & 0o777).toBe(0o700);
  });

  it("rejects clients that lack the announced client certificate", async () => {
    const { socketPath } = await start();
    const plain = connectProvider(socketPath);
    await expect(plain.call(getMetadata, {})).rejects.toThrow(/UNAVAILABLE|DEADLINE/);
    plain.close();
    const impostor = await start({ impostor: true });
    await expect(impostor.client.call(getMetadata, {})).rejects.toThrow(/UNAVAILABLE/);
  });

  it("disables TLS if the client offers no certificate", async () => {
    const { line, client } = await start({ plain: true });
    expect(line).toMatch(/\|grpc\|$/);
    expect((await client.call(getMetadata, {})).resources).toMatchObject([{ typeName }]);
  });

  it("announces protocol 6 and advises an upgrade if the client only supports older versions", async () => {
    const { line, stderr } = await start({ environment: { PLUGIN_PROTOCOL_VERSIONS: "4,5" } });
    expect(line).toMatch(/^1\|6\|/);
    expect(stderr()).toContain("upgrade OpenTofu or Terraform");
  });

  it("creates the socket in the requested directory, or in /tmp if the path would be too long", async () => {
    const wanted = await start({ environment: { PLUGIN_UNIX_SOCKET_DIR: directory() } });
    expect(wanted.socketPath.startsWith(`${directory()}/`)).toBe(true);
    const long = await start({ environment: { TMPDIR: `/tmp/${"x".repeat(100)}` } });
    expect(long.socketPath).toMatch(/^\/tmp\/conn3x-/);
  });

  it("creates the socket in /tmp if TMPDIR does not exist", async () => {
    const { socketPath } = await start({ environment: { TMPDIR: join(directory(), "missing") } });
    expect(socketPath).toMatch(/^\/tmp\/conn3x-/);
  });
});

describe("the provider process", () => {
  it("exits and removes its socket when the client requests a shutdown", async () => {
    const { client, exited, socketPath, stderr } = await start();
    // Hold two streams open, as go-plugin's client does.
    const identity = (bytes: Buffer) => bytes;
    const broker = defineRawMethod("plugin.GRPCBroker", "StartStream").path;
    const stdio = defineRawMethod("plugin.GRPCStdio", "StreamStdio").path;
    const streams = [
      client.grpc.makeBidiStreamRequest(broker, identity, identity),
      client.grpc.makeServerStreamRequest(stdio, identity, identity, Buffer.alloc(0)),
    ];
    for (const stream of streams) stream.on("error", () => undefined).resume();
    const statuses = Promise.all(streams.map((stream) => once(stream, "status")));
    await client.call(getMetadata, {});
    await client.raw("/plugin.GRPCController/Shutdown");
    expect(await exited).toBe(0);
    // The server ended both streams itself. A forced shutdown, after a delay, would have cancelled them.
    expect(await statuses).toMatchObject([[{ code: grpcStatus.OK }], [{ code: grpcStatus.OK }]]);
    expect(existsSync(dirname(socketPath))).toBe(false);
    expect(stderr()).toBe("");
  });

  it("exits on SIGTERM and ignores SIGINT", async () => {
    const { process, client, exited, socketPath } = await start();
    process.kill("SIGINT");
    expect((await client.call(getMetadata, {})).resources).toHaveLength(1);
    process.kill("SIGTERM");
    expect(await exited).toBe(143);
    expect(existsSync(dirname(socketPath))).toBe(false);
  });

  it("removes the socket directory of a process that was killed with SIGKILL", async () => {
    const environment = { TMPDIR: directory() };
    const { process, exited, socketPath } = await start({ environment });
    const running = await start({ environment });
    process.kill("SIGKILL");
    await exited;
    expect(existsSync(dirname(socketPath))).toBe(true);
    await start({ environment });
    expect(existsSync(dirname(socketPath))).toBe(false);
    expect(existsSync(running.socketPath)).toBe(true);
  });

  it("exits when its parent process has exited", async () => {
    // This shell starts the provider and exits when its own stdin is closed.
    const shell = spawn("sh", ["-c", '"$0" "$1" & read -r line', process.execPath, program()], {
      env: { ...process.env, [magicCookie.name]: magicCookie.value, PLUGIN_PROTOCOL_VERSIONS: "6" },
      stdio: ["pipe", "pipe", "ignore"],
    });
    const line = await new Promise<string>((resolve) =>
      shell.stdout.once("data", (data) => resolve(`${data}`)),
    );
    const directory = dirname(line.split("|")[3]!);
    expect(existsSync(directory)).toBe(true);
    // The pipe only closes once the provider has exited too.
    const ended = new Promise((resolve) => shell.on("close", resolve));
    shell.stdin.end();
    await ended;
    expect(existsSync(directory)).toBe(false);
  });
});

describe("go-plugin's services", () => {
  it("report SERVING for the service name that go-plugin checks", async () => {
    const { client } = await start();
    const check = (service: string) =>
      client.raw(
        "/grpc.health.v1.Health/Check",
        Buffer.concat([Buffer.from([0x0a, service.length]), Buffer.from(service)]),
      );
    // status = SERVING
    expect((await check("plugin")).toString("hex")).toBe("0801");
    await expect(check("other")).rejects.toThrow(/NOT_FOUND/);
  });

  it("return UNIMPLEMENTED for an unknown method, as OpenTofu expects", async () => {
    const { client } = await start();
    await expect(client.raw("/tfplugin6.Provider/InvokeAction")).rejects.toThrow(/UNIMPLEMENTED/);
  });
});
