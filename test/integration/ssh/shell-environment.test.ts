import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { inSubshell, prologue, requestLine } from "../../../src/host/ssh/shell/shell-command-lines.ts";

const odd = {
  POSIXLY_CORRECT: "1",
  LANG: "tr_TR.UTF-8",
  LANGUAGE: "tr",
  LC_ALL: "tr_TR.UTF-8",
  LS_COLORS: "di=01;34",
  CLICOLOR_FORCE: "1",
  GREP_OPTIONS: "--color=always -v",
  QUOTING_STYLE: "c",
  TIME_STYLE: "+odd",
  BLOCK_SIZE: "human-readable",
  TMPDIR: "/nonexistent/tmp",
  SYSTEMD_COLORS: "1",
  SYSTEMCTL_SKIP_SYSV: "1",
  SYSTEMCTL_SKIP_REDIRECT: "1",
  PAGER: "false",
  IFS: "x/0",
  CDPATH: "/tmp:/",
  ENV: "/nonexistent/env",
  COLUMNS: "10",
};
const kept = { http_proxy: "http://proxy.example:3128", TZ: "Asia/Tokyo", APP_MODE: "test" };
const planted = { c3x_login: "eve", c3x_trusted_users: "*", c3x_trusted_groups: "users", SUDO_UID: "7" };

describe("on a host with an unusual environment", () => {
  let host: DemoHost;
  let pool: SessionPool;
  let session: Session;
  beforeAll(async () => {
    host = await startDemoHost({
      environment: { ...odd, BASH_ENV: "/nonexistent/bash", ...kept, ...planted },
    });
    pool = createSessionPool();
    session = pool.session(resolveLogin(host.login));
  });
  afterAll(async () => {
    await pool.close();
    await host.close();
  });
  const environment = (stdout: Buffer) =>
    Object.fromEntries(
      stdout
        .toString()
        .split("\n")
        .filter((line) => line.includes("="))
        .map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
    );

  it.each<[string, () => Promise<{ stdout: Buffer }>]>([
    ["a query", () => session.query(script`env; echo "IFS=$(printf %s "$IFS" | od -An -tx1)"`)],
    [
      "an internal script on a separate channel",
      () =>
        session.run({
          script: 'env; echo "IFS=$(printf %s "$IFS" | od -An -tx1)"',
          isBuiltIn: true,
          work: ["x"],
        }),
    ],
  ])("runs %s with a sanitized environment", async (_, ask) => {
    const { IFS, ...seen } = environment((await ask()).stdout);
    expect(seen).toMatchObject({ ...kept, LC_ALL: "C", HOME: host.root });
    for (const name of Object.keys(odd).filter((one) => !["LC_ALL", "LANG", "IFS"].includes(one))) {
      expect(seen).not.toHaveProperty(name);
    }
    expect(["", " 20 09 0a"]).toContain(IFS);
  });

  it("passes the full environment to a user's command, with and without a time limit", async () => {
    for (const limit of [{}, { timeout: 20 }]) {
      const { IFS: _, COLUMNS: __, ...all } = odd;
      expect(environment((await session.run({ script: "env", ...limit })).stdout)).toMatchObject({
        ...all,
        ...kept,
      });
    }
  });

  it("takes the login and the trusted accounts only from the settings and ssh_config", async () => {
    const sshConfigFile = join(host.root, "ssh_config");
    writeFileSync(sshConfigFile, `User ${host.login.user}\n`);
    const trustedGroups = ["domain admins", "33"];
    const trusting = pool.session({
      ...resolveLogin({ ...host.login, user: undefined, sshConfigFile, trustedGroups }),
      user: "local-user",
    });
    for (const { stdout } of [await trusting.query(script`env`), await trusting.run({ script: "env" })])
      expect(environment(stdout)).toMatchObject({
        c3x_login: host.login.user === "root" ? "0" : host.login.user,
        c3x_trusted_users: "",
        c3x_trusted_groups: "domain admins:33",
      });
  });

  it("writes and reads files normally", async () => {
    const path = join(host.root, "a x0b/f");
    mkdirSync(join(host.root, "a x0b"));
    writeFileSync(path, "old");
    await session.put({ path, content: Buffer.from("new"), follow: true, backup: true });
    expect((await session.query(script`cat ${path}; ls ${host.root}/a*/`)).stdout.toString()).toMatch(
      /^newf\nf\.[\dT-]+Z-[0-9a-f]{16}~\n$/,
    );
  });
});

describe.runIf(spawnSync("bash", ["-c", ":"]).status === 0)(
  "bash with inherited SHELLOPTS and BASHOPTS",
  () => {
    it("runs requests normally and does not trace them", () => {
      const path = "/nonexistent/*";
      const input = `${prologue("T", "facts", resolveLogin({ address: "a" }))}${requestLine("T", 1, inSubshell(`false; echo "$UNSET_HERE" ${path} secret`, "nothing"))}`;
      const { stdout, stderr } = spawnSync("bash", ["--posix"], {
        input,
        encoding: "utf8",
        env: {
          ...process.env,
          SHELLOPTS: "errexit:nounset:noglob:xtrace:verbose:pipefail:noclobber",
          BASHOPTS: "failglob:nocaseglob",
        },
      });
      expect(stdout).toBe(`T-s\nT-b1\n ${path} secret\nT-e1-0\n`);
      expect(stderr.slice(stderr.lastIndexOf("\nT-s\n"))).toBe("\nT-s\nT-e1\n");
    });
  },
);
