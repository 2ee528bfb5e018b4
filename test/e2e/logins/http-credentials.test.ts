/** Tests write-only credentials against real servers: Git over HTTP, an HTTP API and a proxy. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCredentialFixture, first, second, step } from "./credential-fixture.ts";

describeLab("write-only credentials for HTTP", { timeout: 600_000 }, () => {
  const { host, setUp } = createCredentialFixture("git curl");

  /** Starts an HTTP server that the lab host can reach, and returns its origin. */
  async function serve(respond: (request: IncomingMessage, response: ServerResponse) => unknown) {
    const gateway = host().address.replace(/\d+$/, "1");
    const server = createServer(respond);
    await new Promise<void>((resolve) => server.listen(0, gateway, resolve));
    onTestFinished(() => void server.close());
    return `http://${gateway}:${(server.address() as AddressInfo).port}`;
  }

  const basic = (login: string) => `Basic ${Buffer.from(login).toString("base64")}`;

  test.each(["embedded", "driven"] as const)(
    "manages an API object with a secret body, of which the server hides a part (%s)",
    async (runner) => {
      const api = { token: first, writes: 0, object: undefined as Record<string, unknown> | undefined };
      const origin = await serve(async (request, response) => {
        const body = await readText(request);
        if (request.headers["x-token"] !== api.token) return response.writeHead(401).end();
        if (request.method === "GET" && api.object === undefined) return response.writeHead(404).end();
        if (request.method === "GET") return response.end(JSON.stringify({ ...api.object, password: "***" }));
        api.writes++;
        api.object = request.method === "DELETE" ? undefined : { id: 7, ...JSON.parse(body) };
        return response.end();
      });
      const steps = step(
        "source",
        "http_request",
        `url = "${origin}/source"`,
        'secret_headers = { X-Token = var.token }\nignore = ["password"]',
        'secret_body = jsonencode({ user = "shop", password = var.token })',
      );
      const apply = setUp(runner);
      await apply(steps, first);
      expect(await apply(steps, first)).toContain("No changes");
      api.token = second;
      await apply(steps, second);
      expect(api).toMatchObject({ writes: 2, object: { user: "shop", password: second } });
      api.object = { id: 7, user: "other", password: "other" };
      await apply(steps, second);
      expect(api).toMatchObject({ writes: 3, object: { user: "shop", password: second } });
      await apply(steps, second, { args: ["-destroy"] });
      expect(api.object).toBeUndefined();
    },
  );

  test("downloads through a proxy with a login, and does not download again for a new one", async () => {
    const seen: unknown[] = [];
    const proxy = await serve(({ headers }, response) => {
      seen.push([headers["proxy-authorization"], headers["private-token"]]);
      response.end("content\n");
    });
    const steps = step(
      "file",
      "download",
      `path = "/srv/download"\nurl = "http://files.invalid/a"\nproxy = "${proxy}"`,
      'proxy_login = "ann:${var.token}"\nsecret_headers = { PRIVATE-TOKEN = var.token }',
    );
    const apply = setUp("embedded");
    await apply(steps, second);
    expect(await apply(steps, first)).toContain("No changes");
    expect(seen).toEqual([[basic(`ann:${second}`), second]]);
    expect(await host().must("cat /srv/download")).toBe("content\n");
  });

  test("follows a Git branch with a rotated token, and leaves the token nowhere on the host", async () => {
    const root = mkdtempSync(join(tmpdir(), "conn3x-git-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const commit = (content: string) => {
      writeFileSync(join(root, "file"), content);
      const script =
        "git -c init.defaultBranch=main init -q && git add file && git -c user.name=t -c user.email=t@example.org commit -qm t && git update-server-info";
      execFileSync("sh", ["-c", script], { cwd: root });
    };
    let token = first;
    const origin = await serve(({ headers, url }, response) => {
      if (headers.authorization !== basic(`ann:${token}`))
        return response.writeHead(401, { "WWW-Authenticate": 'Basic realm="git"' }).end();
      const { status, stdout } = spawnSync("cat", [join(root, url!.split("?")[0]!)]);
      return response.writeHead(status === 0 ? 200 : 404).end(stdout);
    });
    await host().must("HOME=/root git config --global credential.helper store");
    const path = "/srv/checkout";
    const steps = step(
      "code",
      "git",
      `path = "${path}"\nurl = "${origin}/.git"\nlogin_user = "ann"\nlogin_password = var.token`,
    );
    const apply = setUp("embedded");
    commit("one");
    await apply(steps, first);
    token = second;
    commit("two");
    await apply(steps, second);
    expect(await host().must(`cat ${path}/file`)).toBe("two");
    await host().must("cat >/root/control", second);
    expect(await host().must(`grep -rl pl4nted /root /tmp ${path}; rm /root/control`)).toBe(
      "/root/control\n",
    );
    await apply("", second);
    await host().must(`[ ! -e ${path} ]`);
  });
});
