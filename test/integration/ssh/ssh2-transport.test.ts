import { type AddressInfo, createServer } from "node:net";
import { expect, it } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { startFaultProxy } from "../../../src/host/ssh/testing/fault-proxy.ts";
import { describeTransportContract } from "../../../src/host/ssh/testing/transport-contract.ts";
import { createSsh2Transport } from "../../../src/host/ssh/transport/ssh2-transport.ts";
import { ChannelRefusedError } from "../../../src/host/ssh/transport/transport.ts";

describeTransportContract("ssh2", async () => {
  const host = await startDemoHost();
  return { transport: createSsh2Transport(), login: resolveLogin(host.login), close: host.close };
});

const never = new AbortController().signal;
const silent = { stdout() {}, stderr() {}, exit() {}, closed() {} };

it("distinguishes a refused channel from a lost connection", async () => {
  const host = await startDemoHost({ maxSessions: 1 });
  const connection = await createSsh2Transport().connect(resolveLogin(host.login), never);
  await connection.open("sleep 5", silent);
  await expect(connection.open("true", silent)).rejects.toBeInstanceOf(ChannelRefusedError);
  host.drop();
  expect(await connection.ended).toMatchObject({ code: "lost" });
  await expect(connection.open("true", silent)).rejects.toMatchObject({ code: "lost" });
  await host.close();
});

it("limits the number of concurrent handshakes", async () => {
  const host = await startDemoHost();
  const proxy = await startFaultProxy(host.port);
  proxy.freeze();
  const transport = createSsh2Transport({ handshakes: 3 });
  const login = resolveLogin({ ...host.login, port: proxy.port });
  const connecting = Array.from({ length: 8 }, () => transport.connect(login, never));
  await new Promise((later) => setTimeout(later, 200));
  expect(proxy.accepted()).toBe(3);
  proxy.thaw();
  const connections = await Promise.all(connecting);
  expect(proxy.accepted()).toBe(8);
  await Promise.all(connections.map((connection) => connection.end()));
  await proxy.close();
  await host.close();
});

it("times out if the host does not open a channel", async () => {
  const host = await startDemoHost();
  const proxy = await startFaultProxy(host.port);
  const login = resolveLogin({ ...host.login, port: proxy.port, connectTimeout: 1, keepalive: 0 });
  const connection = await createSsh2Transport().connect(login, never);
  proxy.freeze();
  await expect(connection.open("true", silent)).rejects.toMatchObject({ code: "lost" });
  expect(await connection.ended).toMatchObject({
    message: expect.stringContaining("did not open a channel within 1 s"),
  });
  await proxy.close();
  await host.close();
});

it.each([
  ["Not allowed at this time\r\n", "Server message: Not allowed at this time"],
  ["Exceeded MaxStartups\r\n", "Server message: Exceeded MaxStartups"],
  ["busy \u001b[31mred\n", "Server message: busy  [31mred"],
])("includes a server's non-SSH greeting in the error: %j", async (line, reported) => {
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.end(line);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const { port } = server.address() as AddressInfo;
  const login = resolveLogin({ address: "127.0.0.1", port, agent: false, sshConfigFile: "none", retries: 0 });
  const error = await createSsh2Transport()
    .connect(login, new AbortController().signal)
    .then(
      () => expect.fail("this should have failed"),
      (failure: HostError) => failure,
    );
  server.close();
  expect(error.message).toContain(reported);
});
