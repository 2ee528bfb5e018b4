/** Checks the relay with which the benchmarks count round trips. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { delayingRelay } from "../../support/lab/relay.ts";

test("counts the TCP handshake and each wait for a response across connections", async () => {
  const server = createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const relay = await delayingRelay(
    { address: "127.0.0.1", port: (server.address() as AddressInfo).port },
    10,
  );
  onTestFinished(async () => {
    await relay.close();
    server.close();
  });
  const exchange = async (requests: string) => {
    const client = connect(relay.port, relay.address).setNoDelay();
    for (const request of requests) {
      client.write(request);
      await once(client, "data");
    }
    await once(client.end(), "close");
  };

  await exchange("abc");
  expect(relay.takeRoundTrips()).toBe(4);
  await exchange("a");
  await exchange("b");
  expect(relay.takeRoundTrips()).toBe(4);
});
