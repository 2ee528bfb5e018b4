/** Tests each use of a private part of `ssh2`, so that an update cannot break one unnoticed. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import ssh2 from "ssh2";
import { expect, onTestFinished, test, vi } from "vitest";
import { createSender } from "../../../src/host/demo/channel-output-writer.ts";
import { script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { probeHostCertificate } from "../../../src/host/ssh/transport/certificate-probe.ts";
import { stderrAfterEarlyEof } from "../hostile-servers/data-after-end.ts";
import { type Attacker, startHostileServer } from "../hostile-servers/hostile-server.ts";
import { message, packet, text, u32 } from "../hostile-servers/packets.ts";
import { oneBytePacketSize } from "../hostile-servers/small-packets.ts";

async function startServer(behaviour: Omit<Attacker, "does">): Promise<SshLoginSettings> {
  const { login, close } = await startHostileServer({ does: "", ...behaviour });
  onTestFinished(close);
  return { ...login, connectTimeout: 15 };
}

/** Runs a query on a server, and returns its output or the text of its error. */
async function query(behaviour: Omit<Attacker, "does">, changes: Partial<SshLoginSettings> = {}) {
  const pool = createSessionPool();
  try {
    const session = pool.session({ ...(await startServer(behaviour)), ...changes });
    return (await session.query(script`echo in`)).stdout.toString();
  } catch (error) {
    return `${(error as HostError).message} ${(error as HostError).advice}`;
  } finally {
    await pool.close();
  }
}

const [reason, empty] = [text("Closed for today"), text("")];
/** The meaning of this message number depends on the authentication method (RFC 4252, 6). */
const methodSpecific = 60;

test.each([
  ["a banner", "publickey", packet(message.banner, reason, empty)],
  ["a request for a new password", "password", packet(methodSpecific, reason, empty)],
  ["a PAM message", "keyboard-interactive", packet(methodSpecific, empty, reason, empty, u32(0))],
])("quotes %s if the login fails", async (_, method, sent) => {
  const outcome = await query({
    password: "known",
    authenticating(victim, attempt) {
      if (attempt.method !== method) return attempt.reject([method as typeof attempt.method]);
      victim.send(sent);
      victim.socket.end();
    },
  });
  expect(outcome).toContain("Closed for today");
});

test("quotes the reason for a disconnect", async () => {
  const byApplication = u32(11);
  const sent = packet(message.disconnect, byApplication, reason, empty);
  expect(await query({ authenticating: (victim) => void victim.send(sent) })).toContain("Closed for today");
});

test("reports a key that the host accepts only together with another credential", async () => {
  const outcome = await query({
    authenticating(_victim, attempt) {
      if (attempt.method === "publickey" && attempt.signature === undefined) attempt.accept();
      else attempt.reject(["password"], attempt.method === "publickey");
    },
  });
  expect(outcome).toContain("but requires further authentication");
});

test("declines the host keys that a server announces", async () => {
  const declined = vi.fn();
  await query({
    requested({ client, send }) {
      const { _protocol } = client as unknown as { _protocol: { _handlers: Record<string, unknown> } };
      _protocol._handlers.REQUEST_FAILURE = declined;
      const wantsReply = Buffer.of(1);
      send(packet(message.globalRequest, text("hostkeys-00@openssh.com"), wantsReply));
    },
  });
  expect(declined).toHaveBeenCalled();
});

test("offers an RSA key with each SHA-2 algorithm", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const hashes: unknown[] = [];
  await query(
    {
      authenticating(_victim, attempt) {
        if (attempt.method === "publickey") hashes.push(attempt.hashAlgo);
        attempt.reject(["publickey"]);
      },
    },
    { privateKey: privateKey.export({ format: "pem", type: "pkcs1" }).toString() },
  );
  expect(hashes).toEqual(["sha512", "sha256"]);
});

test("offers certificate algorithms first when it probes for a host certificate", async () => {
  let received = "";
  const { port } = await startServer({
    connected(socket) {
      socket.write("SSH-2.0-OpenSSH_9.2\r\n");
      socket.on("data", (chunk) => {
        received += chunk.toString("latin1");
        if (received.includes("ssh-ed25519")) socket.end();
      });
    },
  });
  const algorithms = { serverHostKey: ["ssh-ed25519" as const] };
  const probe = probeHostCertificate(connect(port, "127.0.0.1"), algorithms, new AbortController().signal);
  await expect(probe).rejects.toThrow("the host certificate could not be checked");
  expect(received).toContain("ssh-ed25519-cert-v01@openssh.com,ssh-ed25519");
});

test("fails a connection that sends data after the end of a channel that is not yet open", async () => {
  expect(await query(stderrAfterEarlyEof)).toContain("after the end of a stream");
});

test("fails a connection that requests tiny packets", async () => {
  expect(await query(oneBytePacketSize)).toContain("packet size that is too small");
});

test("the demo host sends each chunk once if both streams exceed the client's window", async () => {
  const size = 3 * 2 ** 20;
  const { port } = await startServer({
    command(_victim, { stream }) {
      const sender = createSender(stream);
      for (const name of ["stdout", "stderr"] as const) sender.send(name, Buffer.alloc(size), () => {});
      sender.end();
    },
  });
  const client = new ssh2.Client().connect({ host: "127.0.0.1", port, username: "anybody" });
  await once(client, "ready");
  const channel = await promisify<string, ssh2.ClientChannel>(client.exec.bind(client))("print");
  const received = await Promise.all([buffer(channel), buffer(channel.stderr)]);
  // The server is closed first, which resets the connection.
  client.on("error", () => {}).end();
  expect(received.map(({ length }) => length)).toEqual([size, size]);
});
