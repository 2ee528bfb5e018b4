/** Tests `custom`, `custom_facts`, `http_request` and `assert` on a real host. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { kinds } from "../../../src/resources/index.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";

const page = readFileSync(join(import.meta.dirname, "../../../docs/guides/extending.md"), "utf8");
const workedCases = [...page.matchAll(/```hcl\n(.*?)```/gs)].map(([, text]) => text!);

const loopAndSubset = `step "limits" {
  for_each = { TasksMax = "200", CPUWeight = "50" }
  custom {
    name        = "\${each.key} of cron"
    environment = { KEY = each.key }
    read        = "systemctl show cron --value -p $KEY"
    want        = each.value
    update      = "systemctl set-property cron $KEY=$CONN3X_WANT"
  }
}
step "blackhole" {
  custom {
    name    = "198.51.100.0/24"
    read    = "ip -json route show $CONN3X_NAME | grep dst"
    want    = jsonencode([{ type = "blackhole" }])
    compare = "json_subset"
    create  = "ip route replace blackhole $CONN3X_NAME"
    delete  = "ip route delete $CONN3X_NAME"
  }
}
`;

const api = `server {
  listen 8080;
  listen unix:/run/api.sock;
  root /srv/api;
  access_log /run/api.log;
  dav_methods PUT DELETE;
  location /locked { return 401; }
  location /flags/guarded { if ($http_authorization != "Bearer HUSH") { return 401; } }
  location /moved { return 302 /flags/elsewhere; }
  location /picky { if ($request_method = GET) { return 404; } return 422 "bad token $http_authorization"; }
}`;

describeLab("script-based kinds", () => {
  const { lab, host, made, apply, again, driver, problem, object, planProblems, cat } = createKindFixture();
  beforeAll(async () => {
    await host().must(`mkdir -p /etc/nginx/conf.d; echo '${api}' >/etc/nginx/conf.d/api.conf
      install -d -o www-data /srv/api/flags; apt-get install -y nginx-light curl && systemctl start nginx`);
  }, 300_000);

  labContractSuite(lab, import.meta.filename);

  test("applies, repairs and destroys the guide's examples, a loop and a JSON subset", async () => {
    const examples = ["custom_facts", "http_request"].map((name) => kinds.get(`conn3x_${name}`)!.example);
    const token = 'variable "token" {\n  sensitive = true\n  default = "HUSH-token"\n}';
    const { run, state } = createCircuitFixture(
      lab,
      [...workedCases, loopAndSubset, ...examples].join("\n"),
      token,
    );
    await host().must(`echo '{"rack": 7}' >/etc/site.json`);
    expect(await run("apply -auto-approve -v")).not.toContain("HUSH");
    expect(await cat("/etc/motd")).toBe("Rack 7\n");
    await run("plan -detailed-exitcode");

    await host().must(`echo '{"enabled": false, "percent": 60}' >/srv/api/flags/search; echo '{"rack": 8}' >/etc/site.json
      echo HUSH-other | systemd-creds encrypt - /etc/api-token; ip route delete 198.51.100.0/24`);
    const repair = await run("apply -auto-approve");
    expect(repair).toContain('- "enabled": false, + "enabled": true,');
    expect(repair + state()).not.toContain("HUSH");
    expect(await cat("/srv/api/flags/search")).toBe('{"enabled":true,"percent":60}');
    expect(await cat("/etc/motd")).toBe("Rack 8\n");
    expect(await host().must("systemd-creds decrypt /etc/api-token; ip route")).toMatch(
      /^HUSH-token.*blackhole/s,
    );

    await run("destroy -auto-approve");
    await host().must(
      "! ip route | grep blackhole && test ! -e /etc/api-token -a ! -e /srv/api/flags/search",
    );
  }, 120_000);

  test("a false assertion produces a warning in the plan and stops the apply at its step", async () => {
    const touch = (name: string) => `step "${name}" {\n  command { run = "touch /run/${name}" }\n}\n`;
    const check =
      'step "fit" {\n  assert {\n    condition = host.facts.cpus > 9999\n    message = "Too small."\n  }\n}\n';
    const output = await createCircuitFixture(lab, touch("before") + check + touch("after")).run(
      "apply -auto-approve",
      1,
    );
    expect(output).toMatch(/Assertion will fail.*Too small/);
    expect(output).toContain("Assertion failed");
    await host().must("test -e /run/before -a ! -e /run/after");
  });

  describe("custom", () => {
    const file = (name: string) => ({
      name,
      cwd: "/run",
      read: `cat ${name}`,
      create: `cat >${name}`,
      want: "on",
    });

    test("does not treat a failed read as a missing object", async () => {
      expect(await planProblems("custom", { ...file("a"), read: "no-such-tool" })).toMatchObject([
        { detail: expect.stringMatching(/status 127.*no-such-tool: not found/s) },
      ]);
    });

    test("fails and shows the read output if the create script has no effect", async () => {
      expect(problem(await apply("custom", { ...file("b"), read: "echo off" }))).toContain(
        "It printed:\n  off",
      );
    });

    test("a read that hangs or kills its shell does not affect other reads", async () => {
      const stored = [];
      for (const [name, mischief] of Object.entries({ c: "sleep 999", d: "kill $$", e: "exec </dev/zero" })) {
        const read = `if [ -e mischief ]; then ${mischief}; fi; cat ${name}`;
        stored.push(await made("custom", { ...file(name), read, timeout: 4 }));
      }
      await host().must("touch /run/mischief; echo off >/run/e");
      const reads = await Promise.all(stored.map((one) => driver("custom").read(one)));
      expect(reads.map((one) => [object(one).want, one.diagnostics.length])).toEqual([
        ["on", 1],
        ["on", 1],
        ["off", 0],
      ]);
    }, 60_000);

    test("a background process from a user's read cannot write into the response for another object", async () => {
      const read = "(sleep 0.2; echo forged) 2>&- &";
      const theirs = await made("custom", { name: "theirs", user: "plain", read, create: "true" });
      const ours = await made("custom", { ...file("g"), read: "sleep 0.4; cat g" });
      const reads = await Promise.all([theirs, ours].map((one) => driver("custom").read(one)));
      expect(object(reads[1]!).want).toBe("on");
    });

    test("passes a large value on standard input and does not store a sensitive one", async () => {
      const stored = await made("custom", { ...file("f"), want: "x".repeat(200_000), sensitive: true });
      await host().must("echo HUSH >/run/f");
      expect(object(await driver("custom").read(stored)).want).toBe("(not shown: it is sensitive)");
    });
  });

  test("custom_facts warns and keeps the stored facts if the output is not JSON", async () => {
    await host().must("echo 9007199254740993 >/run/fact");
    const stored = await made("custom_facts", { read: "cat /run/fact" });
    await host().must(": >/run/fact");
    const read = await driver("custom_facts").read(stored);
    expect(object(read).facts).toBe(9007199254740993n);
    expect(read.diagnostics).toMatchObject([{ detail: expect.stringContaining("not a single JSON value") }]);
  });

  test("custom_facts redacts secrets even in keys and numbers", async () => {
    const stored = await made("custom_facts", {
      read: `printf '{"tokens": {"%s": 1, "%s": 2}, "pin": %s}' "$TOKEN" "$PIN" "$PIN"`,
      secret_environment: { TOKEN: "HUSH-token", PIN: "90817263" },
    });
    expect(Object.keys((object(stored).facts as { tokens: object }).tokens)).toEqual([
      "(secret)",
      "(secret) 2",
    ]);
    expect(object(stored).facts).toMatchObject({ pin: "(secret)" });
  });

  describe("http_request", () => {
    const at = (path: string) => ({ url: `http://localhost:8080/${path}`, body: '{"on":true}' });

    test("writes only if the object differs, and keeps fields that the server added", async () => {
      await host().must(`echo '{"id": 3, "on": false}' >/srv/api/flags/kept`);
      const settings = { ...at("flags/kept"), unix_socket: "/run/api.sock" };
      expect(await again("http_request", settings, await made("http_request", settings))).toBe("none");
      await made("http_request", settings);
      expect(await cat("/srv/api/flags/kept")).toBe('{"id":3,"on":true}');
      expect(await host().must("grep -c '^unix.*PUT /flags/kept' /run/api.log")).toBe("1\n");
    });

    test("reads a token from a file on the host and keeps it out of the state", async () => {
      const settings = { ...at("flags/guarded"), headers_file: "/run/headers" };
      expect(JSON.stringify(await planProblems("http_request", settings))).toContain(
        "headers_file cannot be read",
      );
      const file = await made("file", {
        path: "/run/headers",
        secret_content: "Authorization: Bearer HUSH\n",
        mode: "0600",
      });
      const flag = await made("http_request", settings);
      expect(await cat("/srv/api/flags/guarded")).toBe('{"on":true}');
      expect(JSON.stringify([file, flag].map(object))).not.toContain("HUSH");
    });

    test("does not send a file that a user's symbolic link points to", async () => {
      await host().must("su plain -c 'ln -s /etc/shadow ~/headers'");
      const settings = { ...at("flags/linked"), headers_file: "/home/plain/headers" };
      expect(JSON.stringify(await planProblems("http_request", settings))).toContain(
        "the user plain can modify /home/plain",
      );
    });

    test.each([
      ["file", "/var/tmp/headers"],
      ["directory", "/var/tmp/api/headers"],
    ])("does not send headers from a user's %s in /var/tmp", async (_, path) => {
      await host().must(`su plain -c 'mkdir -p /var/tmp/api; echo "Host: other" >${path}'`);
      const settings = { ...at("flags/prepared"), headers_file: path };
      expect(JSON.stringify(await planProblems("http_request", settings))).toContain(
        "the user plain may have created /var/tmp/",
      );
    });

    test("selects the object from a wrapped response", async () => {
      await host().must(`echo '{"data": [{"on": true}]}' >/srv/api/flags/wrapped`);
      const { decision } = await made("http_request", { ...at("flags/wrapped"), select: "data[0]" });
      expect(decision.found).toBe("as_wanted");
    });

    test.each([
      ["locked", 401],
      ["moved", 302],
    ])("does not treat the response for /%s as a missing object", async (path, status) => {
      expect(await planProblems("http_request", at(path))).toMatchObject([
        { detail: expect.stringContaining(`HTTP status ${status}`) },
      ]);
    });

    test("shows the response to a rejected request with the token redacted", async () => {
      const refused = await apply("http_request", {
        ...at("picky"),
        secret_headers: { Authorization: 'Bearer HUSH"to\\ken' },
      });
      expect(problem(refused)).toMatch(/bad token Bearer \(sensitive value\)\s+HTTP status 422/);
    });
  });
});
