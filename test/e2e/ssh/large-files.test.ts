/**
 * @module Tests uploads of files that are too large to buffer in memory.
 */
import { createHash } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { TransportName } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool, StreamedContent } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];
const bytesInMegabyte = 1024 * 1024;

let pools: SessionPool[] = [];
function connect(transport: TransportName): Session {
  const pool = createSessionPool();
  pools.push(pool);
  const { address, name } = host();
  const { keyFile: privateKeyFile, knownHostsFile } = lab.lab;
  const login = { address, host: name, user: "deploy", privateKeyFile, knownHostsFile, agent: false };
  return pool.session(resolveLogin({ ...login, sshConfigFile: "none", become: true, transport }));
}
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});

interface MeasuredContent extends StreamedContent {
  /** Megabytes read so far. */
  read(): number;
  /** Returns the peak memory growth of this process, in bytes. */
  peak(): number;
}

/** Returns a stream of `count` distinct megabytes that are generated on demand. */
function generateMegabytes(count: number): MeasuredContent {
  const make = (i: number): Buffer => Buffer.alloc(bytesInMegabyte, `megabyte ${i}\n`);
  const hash = createHash("sha256");
  for (let i = 0; i < count; i++) hash.update(make(i));
  let read = 0;
  let peak = 0;
  return {
    size: count * bytesInMegabyte,
    sha256: hash.digest("hex"),
    async *open() {
      const before = process.memoryUsage().rss;
      for (; read < count; read++) {
        peak = Math.max(peak, process.memoryUsage().rss - before);
        yield make(read);
      }
    },
    read: () => read,
    peak: () => peak,
  };
}

describeLab("a large file", () => {
  test.each(["ssh2", "openssh"] as const)("is streamed with constant memory use (%s)", async (transport) => {
    const content = generateMegabytes(400);
    const session = connect(transport);
    await session.put({ path: "/srv/large", content, follow: true, mode: 0o640 });
    expect(await host().must("stat -c '%s %a' /srv/large; sha256sum </srv/large; rm /srv/large")).toBe(
      `${content.size} 640\n${content.sha256}  -\n`,
    );
    expect(content.peak()).toBeLessThan(150 * bytesInMegabyte);
  });

  test.each(["ssh2", "openssh"] as const)(
    "stops being read when the host's disk is full (%s)",
    async (transport) => {
      await host().must(
        "mkdir -p /mnt/full; mount -t tmpfs -o size=8m none /mnt/full; echo old >/mnt/full/f",
      );
      const content = generateMegabytes(400);
      const error = await connect(transport)
        .put({ path: "/mnt/full/f", content, follow: true })
        .then(
          () => expect.fail("this should have failed"),
          (e: HostError) => e,
        );
      expect(error).toMatchObject({ code: "write" });
      expect(error.message).toContain("No space left on device");
      expect(content.read()).toBeLessThan(100);
      expect(await host().must("cat /mnt/full/f; ls -A /mnt/full; umount /mnt/full")).toBe("old\nf\n");
    },
  );

  test("leaves the old file intact if the connection is lost, and the next upload succeeds", async () => {
    await host().must("mkdir -p /srv/cut; echo old >/srv/cut/f");
    const session = connect("ssh2");
    const content = generateMegabytes(400);
    const work = session.put({ path: "/srv/cut/f", content, follow: true }).then(
      () => expect.fail("this should have failed"),
      (e: HostError) => e,
    );
    await expect.poll(() => content.read(), { timeout: 20_000, interval: 20 }).toBeGreaterThan(40);
    await host().must("pkill -9 -f '^sshd: deploy'; true");
    expect(await work).toMatchObject({ code: "lost", started: true });
    await expect.poll(() => host().must("ls -A /srv/cut; cat /srv/cut/f")).toBe("f\nold\n");
    await session.put({ path: "/srv/cut/f", content: Buffer.from("new\n"), follow: true });
    expect(await host().must("ls -A /srv/cut; cat /srv/cut/f")).toBe("f\nnew\n");
  });
});
