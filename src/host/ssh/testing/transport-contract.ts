/** @module The contract tests that every transport must pass. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { Channel, ChannelEvents, Connection, Transport } from "../transport/transport.ts";

/** A test host whose login shell is `/bin/sh`, with the transport that reaches it. */
export interface ContractHost {
  readonly transport: Transport;
  readonly login: SshLoginSettings;
  close(): Promise<void>;
}

/** The known limitations of a transport that relies on an external program. */
export interface ContractLimits {
  /** Whether a command's exit is only reported after its child processes have closed the streams. */
  readonly exitWithStreams?: true;
  /** False if a command that is killed by a signal is reported with status 255. */
  readonly signals?: false;
}

/** The output and the ordered events of a channel. */
interface ChannelRecording {
  readonly stdout: string;
  readonly stderr: string;
  readonly events: readonly string[];
  readonly lost: HostError | undefined;
}

/** Opens a channel, passes it to `use`, and records its events until it closes. */
async function recordChannel(
  connection: Connection,
  command: string,
  use: (channel: Channel) => void = (c) => c.end(),
): Promise<ChannelRecording> {
  let stdout = "";
  let stderr = "";
  const events: string[] = [];
  return new Promise((resolve, reject) => {
    const on: ChannelEvents = {
      stdout(chunk) {
        events.push("stdout");
        stdout += chunk.toString("latin1");
      },
      stderr(chunk) {
        events.push("stderr");
        stderr += chunk.toString("latin1");
      },
      exit: (status) => events.push(`exit ${status}`),
      closed(lost) {
        events.push("closed");
        // The delay lets the test detect events that wrongly follow `closed`.
        setTimeout(() => resolve({ stdout, stderr, events, lost }), 50);
      },
    };
    connection.open(command, on).then((channel) => {
      if (events.length > 0) reject(new Error("an event came before the channel"));
      use(channel);
    }, reject);
  });
}

/**
 * Declares the contract tests for a transport.
 * @param name the name of the transport in test titles
 * @param start starts a dedicated host for these tests
 */
export function describeTransportContract(
  name: string,
  start: () => Promise<ContractHost>,
  limits: ContractLimits = {},
): void {
  describe(`the ${name} transport`, () => {
    let host: ContractHost;
    let connection: Connection;
    const connect = (signal = new AbortController().signal): Promise<Connection> =>
      host.transport.connect(host.login, signal);
    beforeAll(async () => {
      host = await start();
      connection = await connect();
    });
    afterAll(async () => {
      await connection.end();
      await host.close();
    });

    it("transfers stdin, stdout, stderr and the exit status unchanged", async () => {
      const reported = await recordChannel(connection, "cat; printf '\\377\\000' >&2; exit 7", (channel) => {
        channel.write(Buffer.from("a\0b"));
        channel.write(Buffer.from("\xff", "latin1"));
        channel.end();
      });
      expect(reported).toMatchObject({ stdout: "a\0b\xff", stderr: "\xff\0", lost: undefined });
      expect(reported.events.filter((event) => event === "exit 7")).toHaveLength(1);
      expect(reported.events.at(-1)).toBe("closed");
    });

    it("reports all events of a command that exits immediately", async () => {
      for (let i = 0; i < 20; i++) {
        expect(await recordChannel(connection, "echo out; echo err >&2; exit 3")).toMatchObject({
          stdout: "out\n",
          stderr: "err\n",
        });
      }
      expect((await recordChannel(connection, "exit 0")).events).toEqual(["exit 0", "closed"]);
    });

    it("reports a signal as 128 plus the signal number", async () => {
      expect((await recordChannel(connection, "kill -TERM $$")).events).toEqual([
        limits.signals === false ? "exit 255" : "exit 143",
        "closed",
      ]);
    });

    it("reports a command's exit without waiting for its child processes", async () => {
      const reported = await recordChannel(connection, "(sleep 0.4; echo late) & exit 0");
      expect(reported.events).toEqual(
        limits.exitWithStreams ? ["stdout", "exit 0", "closed"] : ["exit 0", "stdout", "closed"],
      );
    });

    it("transfers large amounts of data in both directions", async () => {
      const reported = await recordChannel(
        connection,
        "{ head -c 5000000 /dev/zero | tr '\\0' z; } >&2 & cat; wait",
        (channel) => {
          for (let i = 0; i < 50; i++) channel.write(Buffer.alloc(100_000, 97 + (i % 26)));
          channel.end();
        },
      );
      expect([reported.stdout.length, reported.stderr.length]).toEqual([5_000_000, 5_000_000]);
      const sent = Array.from({ length: 50 }, (_, i) =>
        String.fromCharCode(97 + (i % 26)).repeat(100_000),
      ).join("");
      expect(reported.stdout === sent).toBe(true);
      expect(reported.stderr === "z".repeat(5_000_000)).toBe(true);
    });

    it("runs several channels concurrently", async () => {
      const all = await Promise.all(
        [1, 2, 3, 4, 5].map((i) => recordChannel(connection, `sleep 0.1; echo ${i}`)),
      );
      expect(all.map(({ stdout }) => stdout)).toEqual(["1\n", "2\n", "3\n", "4\n", "5\n"]);
    });

    it("reports no events after the client has closed a channel", async () => {
      const reported: string[] = [];
      const channel = await connection.open("echo first; read -r line; echo second; exit 4", {
        stdout: () => reported.push("stdout"),
        stderr: () => reported.push("stderr"),
        exit: () => reported.push("exit"),
        closed: () => reported.push("closed"),
      });
      await expect.poll(() => reported).toEqual(["stdout"]);
      channel.close();
      channel.write(Buffer.from("nobody reads this"));
      channel.end();
      channel.close();
      await new Promise((later) => setTimeout(later, 400));
      expect(reported).toEqual(["stdout"]);
    });

    it("notifies open channels when the connection is closed", async () => {
      const own = await connect();
      const open = recordChannel(own, "sleep 5", () => void own.end());
      expect((await open).lost).toMatchObject({ code: "closed" });
      expect(await own.ended).toBeUndefined();
      await own.end();
      await expect(recordChannel(own, "true")).rejects.toMatchObject({ code: "closed" });
    });

    it("stops connecting when the abort signal fires", async () => {
      const stop = new AbortController();
      const work = connect(stop.signal);
      stop.abort();
      await expect(work).rejects.toMatchObject({ code: "closed", started: false });
      await expect(connect(stop.signal)).rejects.toMatchObject({ code: "closed" });
    });
  });
}
