/** Checks that a sensitive value in a script, URL or header does not reach the arguments of a process on the host. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { canary, useHostCanaries } from "./host-canaries.ts";
import { plantedGroups } from "./planted-cases.ts";

const environment = 'environment = { TOKEN = "environment-${var.pw}" }';
const use = (name: string) => `: ${name}-\${var.pw} && printenv TOKEN >/dev/null`;
const url = (path: string) => `url = "http://127.0.0.1:8099/${path}?token=\${var.pw}"`;
const headers = 'headers = { X-Token = "header-${var.pw}" }';
const command = (name: string, setting = "run") =>
  `${setting} = "${use("run")} && touch /tmp/${name}"; unless = "${use("unless")} && test -e /tmp/${name}"; ${environment}`;

const cases: readonly (readonly [title: string, kind: string, settings: string])[] = [
  ["command", "command", command("plain")],
  ["command of another user", "command", `${command("user")}; user = "daemon"`],
  ["command with a timeout", "command", `${command("timeout")}; timeout = 30; stdin = "text"`],
  ["command with an interpreter", "command", `${command("bash", "script")}; interpreter = ["bash"]`],
  ["command with only_if", "command", `run = "true"; only_if = "${use("only_if")}"; ${environment}`],
  [
    "validate command",
    "file",
    `path = "/root/valid"; content = "a"; validate = ": validate-\${var.pw} && test -s %s"`,
  ],
  ["wait_for", "wait_for", 'command = ": wait-${var.pw}"; user = "daemon"'],
  ["custom_facts", "custom_facts", `read = "${use("read")} && echo {}"; ${environment}`],
  ["query", "query", `run = "${use("run")}"; ${environment}`],
  [
    "custom",
    "custom",
    `name = "a"; read = "${use("read")} && test -e /root/custom"; create = "${use("create")} && touch /root/custom"; delete = "${use("delete")} && rm /root/custom"; ${environment}`,
  ],
  ["http_request", "http_request", `${url("object")}; ${headers}; body = jsonencode({ a = var.pw })`],
  ["download", "download", `path = "/root/app.tar"; ${url("app.tar")}; ${headers}`],
  [
    "git",
    "git",
    'path = "/root/app"; url = "http://127.0.0.1:8099/app.git"; login_user = var.pw; login_password = var.pw; ref = "main"',
  ],
];

describeLab("the arguments of processes", () => {
  const { must, createProject, findCanary } = useHostCanaries(labHosts(1));
  beforeAll(async () => {
    await must(`mkdir -m 700 /srv/planted\n${plantedGroups.transfers.setUp}`);
  }, 300_000);

  test("contain a secret that a script passes to a program", { timeout: 60_000 }, async () => {
    const { run } = createProject(step("a", "command", 'run = "/bin/true ${var.pw}"'));
    expect((await findCanary(() => run("apply -auto-approve"))).join()).toContain(`"/bin/true", "${canary}"`);
  });

  test.each(cases)("contain no secret of a %s", { timeout: 60_000 }, async (_, kind, settings) => {
    const { run } = createProject(step("a", kind, settings));
    const leaks = await findCanary(async () => {
      await run("apply -auto-approve");
      await run("destroy -auto-approve");
    });
    expect(leaks).toEqual([]);
  });

  const action = 'command { run = ": action-${var.pw} && sleep 0.1" }';
  const withActions = `step "a" {\n${action}\nnotify = [handler.a]\n}
handler "a" {\n${action}\ncheck {\n${action}\n}\nverify {\n${action}\n}\n}
maintenance "a" {\nwatch = [step.a]\nbefore "out" {\n${action}\n}\nafter "in" {\n${action}\n}\n}`;

  test.each(["root", "daemon"])(
    "and the log of sudo contain no secret of a handler, a check, a maintenance or conn3x run as %s",
    { timeout: 120_000 },
    async (user) => {
      const { run, edit } = createProject(withActions);
      edit("become           = true", `become = true\nbecome_user = "${user}"`);
      const leaks = await findCanary(async () => {
        await run("apply -auto-approve");
        await run(`run -- TOKEN=${canary};printenv`);
        await run("destroy -auto-approve");
      });
      expect(leaks).toEqual([]);
      const log = await must("journalctl -q -t sudo");
      expect(log).toContain(`USER=${user}`);
      expect(log).not.toContain(canary);
    },
  );
});
