/** Tests `conn3x hosts`. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;
const hosts = (...args: string[]) => program.run(["hosts", ...args], { cwd: site.directory });

beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  const { port, hostKey, user } = site.host;
  const circuit = (name: string, list: string) => `circuit "${name}" {
  hosts = ${list}
  ssh {
    user             = "${user}"
    private_key_file = var.key
    agent            = false
  }
  step "site" {
    directory { path = "${site.path(name)}" }
  }
}`;
  site.write(`variable "key" {}
locals {
  web1 = { address = "127.0.0.1", port = ${port}, host_key = "${hostKey}", groups = ["web", "eu"], vars = { workers = 4, token = sensitive("s3cret") } }
}
${circuit("base", '{ web1 = local.web1, down = { address = "127.0.0.2", port = 1 } }')}
${circuit("shop", "{ web1 = local.web1 }")}
`);
});
afterAll(() => site?.remove());

test("lists each host once, without connecting or requiring the variables of logins", async () => {
  expect(await hosts()).toEqual({
    status: 0,
    stdout: `HOST  ADDRESS    GROUPS  CIRCUITS
down  127.0.0.2  -       base
web1  127.0.0.1  web,eu  base,shop
`,
    stderr: "",
  });
});

test("masks sensitive variables in the table and in JSON", async () => {
  expect((await hosts("-vars", "-limit=eu")).stdout).toBe(`HOST  ADDRESS    GROUPS  CIRCUITS
web1  127.0.0.1  web,eu  base,shop
  token = (sensitive value)
  workers = 4
`);
  expect(JSON.parse((await hosts("-vars", "-json", "-circuit=shop")).stdout).hosts).toEqual([
    {
      host: "web1",
      address: "127.0.0.1",
      groups: ["web", "eu"],
      circuits: ["shop"],
      vars: { token: "(sensitive value)", workers: 4 },
    },
  ]);
});

test("-check fails if the login to a selected host fails", async () => {
  const { status, stdout, stderr } = await hosts("-check", "-var=key=key");
  expect([status, stdout.match(/\w+$/gm)]).toEqual([1, ["LOGIN", "failed", "ok"]]);
  expect(stderr).toContain("Host is unreachable");
  expect(await hosts("-check", "-var=key=key", "-limit=web")).toMatchObject({ status: 0, stderr: "" });
});
