/** Tests the messages that `apply` and `drift` send to a webhook. */
import { once } from "node:events";
import { copyFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { step, useCheckout } from "./checkout.ts";

vi.setConfig({ testTimeout: 120_000 });

const { add, circuit, host, path, program, run } = useCheckout();

async function startWebhook() {
  const webhook = { status: 200, messages: [] as unknown[] };
  const server = createServer(async (request, response) => {
    webhook.messages.push(await json(request));
    response.writeHead(webhook.status).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook-token`;
  const env = { CONN3X_WEBHOOK_URL: url };
  /** Runs a command, and returns the messages that it has sent. */
  const send = async (expectedStatus: number, ...args: string[]) => {
    const { status, output } = await run(args, env);
    expect(status, output).toBe(expectedStatus);
    expect(output).not.toContain("hook-token");
    return webhook.messages.splice(0);
  };
  return { webhook, env, send };
}

const configure = (name: string): void =>
  add({ "main.circuit.hcl": circuit(step("file", `path = "${host().root}/${name}"`, 'content = "a"')) });

test("reports an apply that has changes or fails, and no other run", async () => {
  const { env, send } = await startWebhook();
  configure("applied");
  expect(await send(0, "plan")).toEqual([]);
  const declined = `echo no | '${process.execPath}' '${program().file}' apply`;
  const options = { cwd: path("."), env: { ...env, HOME: path("../home") } };
  expect((await program().spawn("sh", ["-c", declined], options)).stdout).toContain("Apply cancelled.");
  const messages = await send(0, "apply", "-auto-approve");
  const { id } = JSON.parse((await run(["history", "show", "latest", "-json"])).output);
  expect(messages).toMatchObject([{ event: "run_succeeded", operation: "apply", id, schedule: null }]);
  expect(await send(0, "apply", "-auto-approve")).toEqual([]);

  add({ "main.circuit.hcl": circuit(step("command", 'run = "echo from-the-host; false"')) });
  const failed = await send(1, "apply", "-auto-approve");
  expect(failed).toMatchObject([{ event: "run_failed", id: expect.any(String) }]);
  expect(JSON.stringify(failed)).not.toContain("from-the-host");

  add({ "main.circuit.hcl": "circuit {" });
  expect(await send(1, "apply", "-auto-approve")).toMatchObject([{ event: "run_failed", id: null }]);
  expect(await send(1, "drift")).toMatchObject([{ event: "run_failed", operation: "drift" }]);
});

test("reports drift once, repeats a message that was refused, and keeps the result of the check", async () => {
  const { webhook, env, send } = await startWebhook();
  configure("checked");
  await run(["apply", "-auto-approve"]);
  expect(await send(0, "drift")).toEqual([]);
  writeFileSync(`${host().root}/checked`, "b");
  copyFileSync(path("terraform.tfstate"), path("../outside/state"));
  expect(await send(2, "drift", "-untrusted", `-state=${path("../outside/state")}`)).toEqual([]);

  webhook.status = 500;
  const options = { cwd: path("."), env: { ...env, HOME: path("../home") } };
  const { status, stdout, stderr } = await program().run(["drift", "-json"], options);
  expect([status, JSON.parse(stdout).drift.length, webhook.messages.splice(0).length]).toEqual([2, 1, 3]);
  expect(stderr).toMatch(/Failed to call the webhook.*HTTP status 500/);
  expect(stderr).not.toContain("hook-token");

  webhook.status = 200;
  expect(await send(2, "drift")).toMatchObject([
    { event: "hosts_changed", schedule: null, changes: { drifted: { added: ["web1"], removed: [] } } },
  ]);
  expect(await send(2, "drift")).toEqual([]);
  await run(["apply", "-auto-approve"]);
  expect(await send(0, "drift")).toMatchObject([{ changes: { drifted: { added: [], removed: ["web1"] } } }]);
});

test("only warns about an invalid URL, without quoting it", async () => {
  configure("invalid");
  const { status, output } = await run(["apply", "-auto-approve"], { CONN3X_WEBHOOK_URL: "hook-token" });
  expect(status).toBe(0);
  expect(output).toMatch(/Apply complete!.*CONN3X_WEBHOOK_URL must contain one URL/);
  expect(output).not.toContain("hook-token");
});
